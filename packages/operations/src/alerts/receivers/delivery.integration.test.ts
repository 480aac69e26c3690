import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { SystemClock } from '@steppe/runtime';
import { readBody } from '@steppe/runtime/http/internal';
import {
  createTempDirectory,
  eventually,
  freePort,
  MockServer,
  Program,
  programOnPath,
  SimClock,
  skipUnless,
} from '@steppe/testing';
import type { IncomingMessage, OutgoingHttpHeaders } from 'node:http';
import { join } from 'node:path';
import * as v from 'valibot';
import type { FiringAlert } from '../notification.js';
import { createDelivery } from './delivery.js';
import { formatOf, type Format } from './formats.js';
import type { Message } from './notification-text.js';

type Reply = readonly [status: number, headers?: OutgoingHttpHeaders, body?: string];

const HOSTILE =
  '@everyone <!channel> <@U1> & *bold* ``` [bank](https://evil.example)\n[critical] nodes.down: fake\u001b\u202e';

const finding = (subject: string, changes: Partial<FiringAlert> = {}): FiringAlert => ({
  check: 'jobs.failing',
  severity: 'warning',
  subject,
  cause: 'Its task exits with 1',
  remedy: 'Run `steppe job status`.',
  ...changes,
});
const notification = (began: readonly FiringAlert[], ended: readonly FiringAlert[] = []): Message => ({
  region: 'north',
  began,
  ended,
});
const many = (count: number, text: string): readonly FiringAlert[] =>
  Array.from({ length: count }, (_, at) => finding(`job ${at}${text}`, { cause: `why${text}`, remedy: `how${text}` }));
const ONE = notification([finding('job shop in default', { severity: 'critical' })], [finding('job blog in default')]);
const ONE_TEXT = `[critical] jobs.failing: job shop in default
Cause: Its task exits with 1
Remedy: Run \`steppe job status\`.

[ended] jobs.failing: job blog in default`;
/** These grow by escaping, or in UTF-8. */
const FLOODS = ['', '&'.repeat(5_000), '😀'.repeat(5_000), '\0'.repeat(99)].flatMap((text) =>
  [1, 100, 1_000].map((count) => notification(many(count, text), many(count, text))),
);

const send = (webhook: string, format: Format, message: Message): Promise<void> | undefined =>
  createDelivery({ webhook, format }, new SystemClock()).send?.(message);

async function startReceiver(answer: (body: string, request: IncomingMessage) => Reply): Promise<string> {
  const { url } = await MockServer.start((request, response) => {
    void readBody(request, 100_000).then((body) => {
      const [status, headers, text] = answer(String(body), request);
      return response.writeHead(status, headers).end(text);
    });
  });
  return `${url}/sesame`;
}

const upTo = (length: number) => v.pipe(v.string(), v.nonEmpty(), v.maxLength(length));
const escaped = (length: number) => v.pipe(upTo(length), v.regex(/^(?:[^&<>]|&(?:amp|lt|gt);)*$/));
const block = (type: string, length: number) =>
  v.object({ type: v.literal(type), text: v.object({ type: v.literal('plain_text'), text: escaped(length) }) });
/** The documented limits of each service, and what turns off its markup. Each yields the text that people see. */
const RULES = {
  slack: v.pipe(
    v.object({
      text: escaped(4_000),
      mrkdwn: v.literal(false),
      unfurl_links: v.literal(false),
      blocks: v.strictTuple([block('header', 150), block('section', 3_000)]),
    }),
    v.transform(({ blocks }) => blocks[1].text.text),
  ),
  discord: v.pipe(
    v.object({
      content: v.pipe(upTo(2_000), v.regex(/^[\w ,:-]+\n```\n[^`]+\n```$/)),
      allowed_mentions: v.object({ parse: v.strictTuple([]) }),
    }),
    v.transform(({ content }) => content.split('```')[1]?.trim() ?? ''),
  ),
};

describe.each(['slack', 'discord'] as const)('a mock of %s', (format) => {
  let shown = '';
  let address = '';
  beforeAll(async () => {
    address = await startReceiver((body, { method, headers, url }) => {
      const { success, output } = v.safeParse(RULES[format], JSON.parse(body));
      const isJson = method === 'POST' && headers['content-type'] === 'application/json';
      if (!success || !isJson || url !== (format === 'discord' ? '/sesame?wait=true' : '/sesame')) return [400];
      shown = output;
      return [200];
    });
  });

  test('shows the cause, the remedy and the end', async () => {
    await send(address, format, ONE);
    expect(shown.replaceAll("'", '`')).toBe(ONE_TEXT);
  });

  test('accepts any number of findings as one message that accounts for all', async () => {
    for (const flood of FLOODS) {
      await send(address, format, flood);
      const counted = Array.from(shown.matchAll(/^and (\d+) more/gm), ([, count]) => Number(count));
      const total = counted.reduce((sum, count) => sum + count, shown.match(/^\[/gm)?.length ?? 0);
      expect(total).toBe(2 * flood.began.length);
    }
  });

  test('shows text from jobs as text', async () => {
    await send(address, format, {
      ...notification([finding(HOSTILE, { cause: HOSTILE, remedy: HOSTILE })]),
      region: HOSTILE,
    });
    expect(shown.split('\n').map((line) => line.slice(0, 6))).toEqual(['[warni', 'Cause:', 'Remedy']);
    expect(shown.replaceAll('\n', '')).not.toMatch(/\p{C}/u);
  });

  test('gives every cause before any remedy, and the remedies of critical findings first', async () => {
    const long = { remedy: 'how '.repeat(110) };
    const critical = finding('last', { severity: 'critical', remedy: `urgent ${long.remedy}` });
    await send(address, format, notification([...many(11, '').map((each) => ({ ...each, ...long })), critical]));
    expect(shown.match(/^Cause: /gm)).toHaveLength(12);
    expect(shown).toMatch(/^\[critical].*\n.*\nRemedy: urgent[^]*steppe doctor has all/);
  });

  test('keeps the first findings of a flood, and puts the critical ones on top', async () => {
    const flood = many(1_000, '').map((each) => ({ ...each, severity: 'critical' as const }));
    await send(address, format, notification([finding('job of another team'), ...flood]));
    expect(shown).toMatch(/^\[critical]/);
    expect(shown).toContain('job of another team');
  });
});

test.each(['slack', 'text', 'json'] as const)(
  'the format %s has the whole message in `text`, without markup',
  async (format) => {
    let text = '';
    const address = await startReceiver((body) => [({ text } = JSON.parse(body)) && 200]);
    await send(address, format, ONE);
    expect(text).toBe(`Steppe in north: 1 critical, 1 ended\n\`\`\`\n${ONE_TEXT.replaceAll('`', "'")}\n\`\`\``);
    for (const message of [...FLOODS, notification([finding(HOSTILE, { cause: HOSTILE, remedy: HOSTILE })])]) {
      await send(address, format, message);
      expect(text).toMatch(/^[\w ,:]+\n```\n[^`<>&@]+\n```$/);
      expect(Buffer.byteLength(text)).toBeLessThanOrEqual(4_000);
    }
  },
);

test.each([
  ['OK (not found)', 'does not know this check'],
  ['OK (rate limited)', 'has ignored the request'],
  ['{"ok":false,"msg":"sesame"}', 'reports a failure; check the address'],
  ['{"success":false}', 'reports a failure'],
])('the status 200 with %s is a failure', async (body, error) => {
  const address = await startReceiver(() => [200, {}, body]);
  const { send: deliver, ping } = createDelivery({ webhook: address, ping: address }, new SystemClock());
  await expect(ping?.()).rejects.toThrow(error);
  await expect(deliver?.(ONE)).rejects.toThrow(error);
});

test('a webhook that keeps refusing gets a request every ten minutes in the end', async () => {
  let count = 0;
  const clock = new SimClock();
  const delivery = createDelivery({ webhook: await startReceiver(() => [++count && 404]) }, clock);
  for (let poll = 0; poll < 180; poll += 1) {
    await expect(delivery.send?.(ONE)).rejects.toThrow('cannot deliver');
    await clock.advance(20_000);
  }
  expect(count).toBe(13);
});

test('after a success that uses up the quota, nothing is sent until that is renewed', async () => {
  const clock = new SimClock();
  const headers = { 'x-ratelimit-remaining': '0', 'x-ratelimit-reset-after': '30' };
  const delivery = createDelivery({ webhook: await startReceiver(() => [200, headers]) }, clock);
  await delivery.send?.(ONE);
  await expect(delivery.send?.(ONE)).rejects.toThrow('asked for a pause');
  await clock.advance(30_000);
  await delivery.send?.(ONE);
});

test('JSON has the fields of doctor, and a bounded size', async () => {
  const bodies: unknown[] = [];
  const address = await startReceiver((body) => [bodies.push(JSON.parse(body)) && 204]);
  for (const message of [ONE, ...FLOODS]) await send(address, 'json', message);
  const { cause: Cause, remedy: Remedy } = finding('');
  expect(bodies[0]).toMatchObject({
    Title: 'Steppe in north: 1 critical, 1 ended',
    Region: 'north',
    Began: [{ ID: 'jobs.failing', Severity: 'critical', Subject: 'job shop in default', Cause, Remedy }],
    Ended: [{ Subject: 'job blog in default' }],
    MoreBegan: 0,
  });
});

test.each([
  ['https://hooks.slack.com/services/T/B/x', 'slack'],
  ['https://discord.com/api/webhooks/1/x', 'discord'],
  ['https://ntfy.sh/x', 'ntfy'],
  ['https://hooks.slack.com.example.org/', 'json'],
])('%s has the format %s', (address, format) => expect(formatOf(new URL(address))).toBe(format));

test('a redirect is not followed, and the error quotes neither the address nor the reply', async () => {
  let count = 0;
  const address = await startReceiver(() => [++count && 307, { location: '/sesame' }, 'Cannot POST /sesame']);
  await expect(send(address.replace('//', '//user:sesame@'), 'json', ONE)).rejects.toMatchObject({
    message: `cannot deliver to ${new URL(address).host}: it answers 307 Temporary Redirect; check the address, because redirects are not followed`,
  });
  expect(count).toBe(1);
});

test('a reply without an end is a success, and no reply is a failure in time', async () => {
  const endless = await MockServer.start((_, response) => void response.write('x'.repeat(1e6)));
  await send(endless.url, 'json', ONE);
  const clock = new SimClock();
  const silent = await MockServer.start(() => void clock.advance(10_000));
  await expect(createDelivery({ ping: silent.url }, clock).ping?.()).rejects.toThrow('cannot ping');
});

test.each([
  [{ 'retry-after': '30' }, 30_000],
  [{ 'retry-after': '1500', 'x-ratelimit-reset-after': '1.5' }, 1_500],
  [{ 'retry-after': '1337', 'x-ratelimit-reset-after': '64.57', 'x-ratelimit-scope': 'shared' }, 1_337_000],
  [{ 'retry-after': 'Fri, 01 Jan 2100 00:00:00 GMT' }, 3_600_000],
])('after a 429 with %j, nothing is sent for %d ms', async (headers, ms) => {
  let count = 0;
  const clock = new SimClock();
  const delivery = createDelivery(
    { webhook: await startReceiver(() => (++count > 1 ? [200] : [429, headers])) },
    clock,
  );
  await expect(delivery.send?.(ONE)).rejects.toThrow('429');
  await clock.advance(ms - 1);
  await expect(delivery.send?.(ONE)).rejects.toThrow('asked for a pause');
  await clock.advance(1);
  await delivery.send?.(ONE);
  expect(count).toBe(2);
});

const NTFY = programOnPath('ntfy');

skipUnless(
  describe,
  NTFY !== undefined,
  'ntfy is not installed',
)('the real ntfy', () => {
  const TOKEN = `tk_${'a'.repeat(29)}`;
  let ntfy: Program;
  let host = '';
  const lastOf = async (topic: string): Promise<unknown> => {
    const reply = await fetch(`http://${host}/${topic}/json?poll=1`, { headers: { authorization: `Bearer ${TOKEN}` } });
    return JSON.parse((await reply.text()).trim().split('\n').at(-1) ?? '');
  };

  beforeAll(async () => {
    host = `127.0.0.1:${await freePort()}`;
    const environment = {
      NTFY_AUTH_FILE: join(createTempDirectory(), 'auth.db'),
      NTFY_AUTH_DEFAULT_ACCESS: 'deny-all',
      // The password is `p@ss word`.
      NTFY_AUTH_USERS: 'team:$2a$10$KdV3LbVAYIcfmlSXBQxeH.abgbVVlnZjLUcAoCzIvh8GAxQHTDz4m:admin',
      NTFY_AUTH_TOKENS: `team:${TOKEN}`,
      NTFY_AUTH_ACCESS: 'everyone:open:rw',
    };
    ntfy = new Program(NTFY ?? '', ['serve', `--listen-http=${host}`], { runner: [], environment });
    await eventually(() => fetch(`http://${host}/v1/health`));
  });
  afterAll(async () => {
    ntfy.kill('SIGKILL');
    await ntfy.exit;
  });

  test('shows a title, and gives critical findings a high priority', async () => {
    await send(`http://${host}/open`, 'ntfy', ONE);
    const title = 'Steppe in north: 1 critical, 1 ended';
    expect(await lastOf('open')).toMatchObject({ title, message: ONE_TEXT, priority: 4 });
  });

  test('takes floods and text from jobs as plain messages', async () => {
    for (const message of [...FLOODS, { ...notification([finding(HOSTILE)]), region: `😀${HOSTILE}` }]) {
      await send(`http://${host}/open`, 'ntfy', message);
      expect(await lastOf('open')).toMatchObject({ message: expect.stringMatching(/^\[warning]/) });
    }
    expect(JSON.stringify(await lastOf('open'))).not.toMatch(/https:\/\/|markdown/);
  });

  test('accepts a password or a token for a protected topic, and refuses others', async () => {
    for (const user of ['team:p%40ss%20word@', `:${TOKEN}@`]) await send(`http://${user}${host}/closed`, 'ntfy', ONE);
    expect(await lastOf('closed')).toMatchObject({ message: ONE_TEXT });
    for (const user of ['', 'team:wrong@'])
      await expect(send(`http://${user}${host}/closed`, 'ntfy', ONE)).rejects.toThrow('and its credentials');
  });
});
