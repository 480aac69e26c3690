import { describe, expect, test } from '@jest/globals';
import { inLinearTime } from '@steppe/testing';
import { IncomingMessage, ServerResponse } from 'node:http';
import { Socket } from 'node:net';
import { Readable } from 'node:stream';
import { inspect } from 'node:util';
import { pino } from 'pino';
import { hubConsole } from '../adapters/hub-console.js';
import { pinoDestination } from '../adapters/pino-destination.js';
import { WinstonTransport } from '../adapters/winston-transport.js';
import { createLogStream, type LogStreamOptions } from '../create-log-stream.js';
import { encodeStoredRecord } from '../history/stored-record.js';

const SECRET = 'hunter2';
const callback = () => undefined;

function start(options: LogStreamOptions = {}) {
  const { logger, hub } = createLogStream({ ...options, output: false });
  const fields: Record<string, unknown>[] = [];
  const shown: Record<string, unknown>[] = [];
  let everything = '';
  hub.addRecordSink({
    write: (published) => {
      const [text, json] = [false, true].map((isJson) => published.line({ json: isJson, location: false }));
      everything += text! + json! + encodeStoredRecord(1, published.record);
      fields.push(published.record.fields);
      shown.push(JSON.parse(json!));
    },
  });
  return { logger, fields, shown, everything: () => everything };
}

function request() {
  const headers = { authorization: `Bearer ${SECRET}`, 'x-own-login': SECRET };
  return Object.assign(new IncomingMessage(new Socket()), {
    method: 'POST',
    url: `/login?code=${SECRET}`,
    headers,
    rawHeaders: Object.entries(headers).flat(),
    body: { word: SECRET },
  });
}
const response = () => new ServerResponse(request()).setHeader('x-own-login', SECRET).writeHead(302);
const axiosSettings = () => ({ method: 'post', url: '/pay', transformRequest: [callback], headers: {}, data: SECRET });
const axiosResponse = () => ({ status: 200, statusText: 'OK', config: axiosSettings(), data: { word: SECRET } });
const url = `postgres://ada:${SECRET}@db/shop`;
class Pool {
  constructor(readonly settings: object) {}
}
function cyclic() {
  const value = { inner: { back: {} }, password: SECRET };
  value.inner.back = value;
  return value;
}

const VALUES: Record<string, () => object> = {
  'plain data': () => ({ password: SECRET, apiKey: SECRET, client_secret: SECRET, dbPass: SECRET, SecretID: SECRET }),
  'nested plain data': () => ({ users: [{ name: 'ada', passwordHash: SECRET }], db: { options: { token: SECRET } } }),
  'what lies below a secret name': () => ({
    tokens: [SECRET],
    credentials: { a: { b: SECRET } },
    cookie: { id: SECRET },
  }),
  'entries of an environment': () => ({ list: [{ name: 'DB_PASSWORD', value: SECRET }] }),
  'one entry': () => ({ name: 'DB_PASSWORD', value: SECRET }),
  'one entry beside an object': () => ({ since: new Map(), key: 'token', value: SECRET }),
  'entries as pairs': () => ({ list: [['API_TOKEN', SECRET]] }),
  request,
  response,
  'a spread request': () => ({ ...(request() as object) }),
  'a spread response': () => ({ ...(response() as object) }),
  'a request of Fastify': () => Object.assign(new Pool({ word: SECRET }), { raw: request() }),
  'a request of fetch': () => new Request(`http://h/?code=${SECRET}`, { headers: { 'x-own-login': SECRET } }),
  'headers of fetch': () => new Headers({ cookie: SECRET }),
  'a response of axios': axiosResponse,
  'an error of axios': () => Object.assign(new Error('401'), { config: axiosSettings(), response: axiosResponse() }),
  'a response of undici': () => ({ statusCode: 200, headers: { a: SECRET }, trailers: {}, body: Readable.from([]) }),
  'a cause': () => new Error('failed', { cause: axiosResponse() }),
  'a property of an error': () => Object.assign(new Error('failed'), { token: SECRET, input: url }),
  'the message of an error': () => new AggregateError([new Error(`no ${url}`)], `no ${url}`),
  'the URL of a request': () => ({ line: `GET /back?code=1&access_token=${SECRET} 200` }),
  'a query in an error': () => new Error(`401: GET https://h/?page=2&access_token=${SECRET}`),
  'options of a request': () => ({ options: { method: 'GET', headers: { 'x-own-login': SECRET }, callback } }),
  'options with a callback': () => ({ password: SECRET, key: SECRET.repeat(3), auth: { word: SECRET }, callback }),
  'a body beside a callback': () => ({ json: `{"password":"${SECRET}"}`, form: `a=1&token=${SECRET}`, callback }),
  'a cycle': cyclic,
  'an instance': () => new Pool({ password: SECRET, apiKey: SECRET }),
  'a URL': () => ({ url: new URL(url), other: new URL(`https://h/?access_token=${SECRET}`) }),
  'an invalid URL': () => ({ url: `redis://ada:${SECRET}#/?@db`, jdbc: `jdbc:mysql://db/?password=${SECRET}` }),
  'a token as the user': () => ({ remote: `https://ghp_0123456789${SECRET}abc@git.test/shop` }),
  headers: () => ({ Authorization: SECRET, 'Set-Cookie': [SECRET], 'X-Nomad-Token': SECRET, 'x-api-key': SECRET }),
  'other headers': () => ({ headers: { apikey: SECRET, referer: `/?token=${SECRET}` } }),
  'lists of headers': () => ({
    flat: ['Cookie', SECRET],
    pairs: [
      ['cookie', SECRET],
      ['set-cookie', [SECRET]],
    ],
    har: [{ name: 'Cookie', value: SECRET }],
  }),
  collections: () => ({ map: new Map([['cookie', SECRET]]), set: new Set([url]) }),
  toJSON: () => ({ inner: { toJSON: () => ({ cookie: SECRET }) } }),
};

describe.each([true, false])('with errorStacks: %s', (errorStacks) => {
  test.each(Object.entries(VALUES))('%s shows no credential, however it is logged', (_, create) => {
    const { logger, shown, everything } = start({ errorStacks });
    const untyped = logger.info.bind(logger) as (...values: unknown[]) => void;
    logger.info('m', { value: create() });
    logger.info('m', { a: [{ b: new Map([['c', create()]]) }] });
    logger.with({ value: create() }).info('m');
    untyped('m', create());
    untyped(create());
    hubConsole(logger).info('m', create());
    new WinstonTransport(logger).log({ level: 'info', message: create(), value: create() }, callback);
    const meta = create();
    const copy = meta instanceof Error ? {} : meta;
    new WinstonTransport(logger).log({ ...copy, level: 'info', message: 'm', [Symbol.for('splat')]: [meta] }, callback);
    expect(shown).toHaveLength(8);
    expect(everything()).not.toContain(SECRET);
  });
});

test('what pino has serialized shows no credential', () => {
  const { logger, shown, everything } = start();
  const err = Object.assign(new Error(url), { config: axiosSettings(), token: SECRET });
  pino({}, pinoDestination(logger)).info({ req: request(), res: response(), err, user: { password: SECRET } }, url);
  expect(shown[0]).toMatchObject({ req: { method: 'POST' }, '@message': 'postgres://ada:<redacted>@db/shop' });
  expect(everything()).not.toContain(SECRET);
});

test('a secret name hides numbers and bytes too, and its neighbours stay', () => {
  const { logger, shown } = start();
  logger.info('m', { user: 'ada', passcode: 1234, token: 99n, privateKey: Buffer.from(SECRET), maxTokens: 7 });
  const R = '<redacted>';
  expect(shown[0]).toMatchObject({ user: 'ada', passcode: R, token: R, privateKey: R, maxTokens: 7 });
});

test('a summary says what was logged', () => {
  const { logger, shown } = start();
  logger.info('m', { req: request(), res: response(), reply: axiosResponse(), socket: new Socket() });
  expect(shown[0]).toMatchObject({
    req: { method: 'POST', url: '/login' },
    res: { method: 'POST', url: '/login', status: 302 },
    reply: { method: 'POST', url: '/pay', status: 200 },
    socket: { type: 'Socket' },
  });
});

test('data without credentials reaches a sink unchanged', () => {
  const { logger, fields } = start({ errorStacks: false });
  const given = {
    agent: { join_token_id: 'a', accessor_id: 'a', auth_method: 'a', key_id: 'a', key: 'a', next_token: 'a' },
    facts: { cookie: true, tokens: 7, secretName: 'a', password_file: 'a', passwordChangedAt: 'a', author: 'a' },
    required: ['password', 'email'],
    allowed: ['authorization', 'content-type'],
    addresses: [
      'ssh://git@host/a',
      'http://h:80/@ada',
      'docker://nginx:1@sha256:ab',
      'http://h/?next_token=a',
      "'https://a.test:80','ada@a.test'",
      'abfss://a-long-name-of-a-container@h',
    ],
    likeAxios: { status: 200, statusText: 'OK', config: { retries: 1 }, trailers: [] },
    instance: new Pool({ key: 'a', maxTokens: 7, tokenType: 'a', nextToken: 'a', note: 'invalid token: expired' }),
    options: { key: 'user:7', callback },
    error: new Error('failed'),
  };
  logger.info('m', given);
  for (const [key, value] of Object.entries(given)) expect(fields[0]?.[key]).toEqual(value);
});

test('a log runs no getter of a class, and a console shows no more than the class does', () => {
  class Card {
    number = SECRET;
    token = 'a';
    get raw(): never {
      throw new Error(`read ${calls.push('raw')}`);
    }
    toString() {
      return 'card';
    }
  }
  const calls: string[] = [];
  const { logger, shown } = start();
  const masked = Object.assign(new Card(), { [inspect.custom]: () => 'masked' });
  hubConsole(logger).info('%s %j', new Card(), 1);
  hubConsole(logger).info(masked, new Pool({ token: 'a' }));
  logger.info('m', { card: new Card() });
  expect(calls).toEqual([]);
  expect(shown[1]?.['@message']).toBe("masked Pool { settings: { token: '<redacted>' } }");
  expect(shown[0]?.['@message']).toBe('card 1');
});

test('what a format of winston has masked stays so', () => {
  const { logger, everything } = start();
  const info = {
    level: 'info',
    message: 'm',
    pin: '***',
    id: undefined,
    [Symbol.for('splat')]: [{ pin: SECRET, card: SECRET }],
  };
  new WinstonTransport(logger).log(info, callback);
  expect(everything()).not.toContain(SECRET);
});

test('a header is redacted by its name, however harmless its value looks', () => {
  const { logger, everything } = start();
  const headers = { host: 'h:80', 'x-api-key': 'correct-horse' };
  logger.info('m', { pairs: Object.entries(headers), flat: Object.entries(headers).flat() });
  expect(everything()).not.toContain('horse');
});

test('the logged objects stay unchanged', () => {
  const given = { url, list: [{ cookie: SECRET }], map: new Map([['cookie', SECRET]]), cyclic: cyclic() };
  const before = structuredClone(given);
  start().logger.info('m', given);
  expect(structuredClone(given)).toEqual(before);
});

test('the context of a logger is redacted as it is at each call', () => {
  const { logger, shown } = start();
  const context = {};
  const child = logger.with({ context });
  Object.assign(context, { user: 'ada', cookie: SECRET });
  child.info('m');
  expect(shown[0]?.['context']).toEqual({ user: 'ada', cookie: '<redacted>' });
});

test('redact names keys and paths, at any depth and in any case', () => {
  const { logger, shown, everything } = start({ redact: ['pin', 'cards[*].number', 'a["b-c"]', 'keys.*', 'hidden'] });
  const data = {
    PIN: 1,
    cards: [{ number: SECRET, owner: 'ada' }],
    number: 2,
    a: { 'b-c': { d: SECRET } },
    keys: [SECRET],
  };
  const R = '<redacted>';
  const expected = { PIN: R, cards: [{ number: R, owner: 'ada' }], number: 2, a: { 'b-c': R }, keys: [R] };
  logger.info('m', { ...data, nested: data });
  expect(shown[0]).toMatchObject({ ...expected, nested: expected });
  logger
    .with({ pin: SECRET })
    .info('m', { hidden: new Error(SECRET), error: Object.assign(new Error(), { pin: SECRET }) });
  hubConsole(logger.named('console')).info(data);
  new WinstonTransport(logger).log({ level: 'info', message: 'm', hidden: new Error(SECRET) }, callback);
  expect(everything()).not.toContain(SECRET);
});

test.each([[['']], [[7]], ['pin'], [{ paths: ['pin'] }]])('redact refuses %j', (redact) => {
  expect(() => start({ redact: redact as string[] })).toThrow(/redact must be/);
});

test.each(['://a:', '://', 'a', '?password', 'a='])('many %s take linear time', (part) => {
  const { logger } = start();
  inLinearTime(20_000, (size) => {
    const text = `://${part.repeat(size)}`;
    logger.info(text, { options: { text, callback } });
  });
});

test('the keys of Steppe and pairs in the style of Go are redacted', () => {
  const lines: string[] = [];
  const { logger } = createLogStream({ output: { write: (line) => lines.push(line) } });
  logger.info('m', {
    encryptKey: 'hidden',
    gossip: { encrypt: 'hidden' },
    env: [{ Name: 'DB_PASSWORD', Value: 'hidden' }],
  });
  const others = [
    { NAME: 'password', VALUE: 'hidden' },
    { Name: 'Authorization', Values: ['hidden'] },
  ];
  logger.info('m', { Key: 'token', Value: 'hidden', others });
  expect(lines.join('')).not.toContain('hidden');
  expect(lines).toHaveLength(2);
});
