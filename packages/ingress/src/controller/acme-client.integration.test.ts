import { afterAll, beforeAll, beforeEach, describe, expect, test } from '@jest/globals';
import { createKey } from '@steppe/certificates';
import { SystemClock, type Timer } from '@steppe/runtime';
import { clientTls, httpRequest, readBody } from '@steppe/runtime/http/internal';
import {
  createTempDirectory,
  eventually,
  freePort,
  MockServer,
  programOnPath,
  RecordingLogger,
  skipUnless,
  writeFiles,
} from '@steppe/testing';
import { spawn, type ChildProcess } from 'node:child_process';
import { generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { join } from 'node:path';
import { parseCertificate } from '../job/certificates.js';
import { AcmeClient } from './acme-client.js';
import { OpenOrders } from './open-orders.js';
import { createKeyPair } from './test-key-pair.js';

const program = programOnPath('pebble');

/** Lets the pauses between attempts pass a hundred times as fast. Time limits and rates keep their speed. */
class HastyClock extends SystemClock {
  override setTimer(ms: number, callback: () => void): Timer {
    return super.setTimer(ms >= 250 && ms < 30_000 ? ms / 100 : ms, callback);
  }
}

interface Answer {
  readonly status: number;
  readonly body: string;
}
/** Replaces Pebble's answer to a request, which `pass` sends on. Without an answer, the connection breaks. */
type Fault = (path: string, pass: () => Promise<Answer>) => Promise<Answer | undefined>;

const problem = (status: number, type: string): Answer => ({
  status,
  body: JSON.stringify({ type: `urn:ietf:params:acme:error:${type}` }),
});
const NOT_FOUND = problem(404, 'malformed');
const BUSY = problem(503, 'rateLimited');

skipUnless(
  describe,
  program !== undefined,
  'pebble is not installed',
)('with Pebble', () => {
  const answers = new Map<string, string>();
  let [server, ca] = ['', ''];
  let pebble: ChildProcess;

  let fault: Fault | undefined;
  /** The kinds of the requests that Pebble has accepted, such as `order-plz` for a new order. */
  let accepted: string[] = [];
  const count = (kind: string): number => accepted.filter((each) => each === kind).length;
  const newFile = (): string => join(createTempDirectory(), 'orders.json');
  const connect = (email = '', own = answers, logger = new RecordingLogger(), file = newFile()) => {
    const deps = { clock: new HastyClock(), logger };
    return new AcmeClient({ server, ca, email }, { ...deps, answers: own, orders: new OpenOrders(file, deps) });
  };
  /** Returns a function that orders a certificate with one account, each time as a restarted controller. */
  const restarting = (): (() => Promise<unknown>) => {
    const [key, file] = [createKey(), newFile()];
    return async () => {
      const client = connect('', answers, undefined, file);
      return parseCertificate(await client.order(await client.open(key), 'localhost'))?.names;
    };
  };

  beforeEach(() => void ([fault, accepted] = [undefined, []]));
  beforeAll(async () => {
    const site = await MockServer.start(({ url = '' }, response) =>
      response.end(answers.get(url.split('/').at(-1) ?? '')),
    );
    const [{ chain, key }, port] = [await createKeyPair('localhost', Date.now(), 3_600_000), await freePort()];
    const relay = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
      const { url: path = '', method, headers } = request;
      const body = await readBody(request, 2 ** 20);
      const pass = async (): Promise<Answer> => {
        const target = {
          url: new URL(`https://localhost:${port}${path}`),
          method,
          headers,
          body,
          tls: clientTls({ ca }),
        };
        const reply = await httpRequest(target, { clock: new SystemClock(), timeoutMs: 30_000, maxBytes: 2 ** 20 });
        for (const name of ['replay-nonce', 'location']) response.setHeader(name, reply.headers[name] ?? []);
        if (reply.status < 300) accepted.push(path.split('/')[1] ?? '');
        return { status: reply.status, body: String(reply.body) };
      };
      const answer = await (fault ? fault(path, pass) : pass()).catch(() => undefined);
      if (answer === undefined) response.destroy();
      else response.writeHead(answer.status).end(answer.body);
    };
    const front = await MockServer.start((request, response) => void relay(request, response), {
      tls: { cert: chain, key },
    });
    [server, ca] = [`https://localhost:${front.port}/dir`, chain];
    const config = { listenAddress: `127.0.0.1:${port}`, httpPort: site.port, certificate: 'chain', privateKey: 'key' };
    const cwd = writeFiles(createTempDirectory(), { chain, key, config: JSON.stringify({ pebble: config }) });
    const env = { PEBBLE_VA_NOSLEEP: '1', PEBBLE_WFE_NONCEREJECT: '10' };
    pebble = spawn(program ?? '', ['-strict', '-config', 'config'], { cwd, env, stdio: 'ignore' });
    await eventually(() => connect().open(createKey()));
  });
  afterAll(async () => {
    pebble.kill();
    await once(pebble, 'exit');
  });

  test.each([
    ['its own key', createKey()],
    [
      'a key of Traefik',
      String(generateKeyPairSync('rsa', { modulusLength: 2_048 }).privateKey.export({ type: 'pkcs8', format: 'pem' })),
    ],
  ])('an account with %s gets a certificate, and is found again with another address', async (_, key) => {
    const [client, logger] = [connect('a@steppe.test'), new RecordingLogger()];
    const session = await client.open(key);
    expect(parseCertificate(await client.order(session, 'localhost'))?.names).toEqual(['localhost']);
    expect([(await connect('b@steppe.test', answers, logger).open(key)).kid, answers.size]).toEqual([session.kid, 0]);
    expect(logger.lines.filter(({ level }) => level === 'warn')).toEqual([]);
  });

  test('a refused address only warns, and a failed challenge has its reason', async () => {
    const logger = new RecordingLogger();
    const client = connect('not an address', new Map(), logger);
    await expect(client.order(await client.open(createKey()), 'localhost')).rejects.toThrow(/^unauthorized: /);
    expect(logger.lines[0]?.message).toContain('email address');
  });

  test.each([
    ['/certZ', NOT_FOUND],
    ['/certZ', BUSY],
    ['/my-order', NOT_FOUND],
    ['/authZ', BUSY],
    ['/finalize-order', NOT_FOUND],
    ['/order-plz', BUSY],
    ['/nonce-plz', BUSY],
  ])('a request for %s is repeated after %j', async (prefix, answer) => {
    let left = 2;
    fault = async (path, pass) => (path.startsWith(prefix) && (left -= 1) >= 0 ? answer : pass());
    expect([await restarting()(), left < 0, count('order-plz')]).toEqual([['localhost'], true, 1]);
  });

  test('a lost reply to the finalization, and a stale status after it, do not cost the certificate', async () => {
    let stale = 2;
    fault = async (path, pass) => {
      const isFirst = count('finalize-order') === 0;
      const answer = await pass();
      if (path.startsWith('/finalize-order') && isFirst && answer.status === 200) return undefined;
      const isStale = path.startsWith('/my-order') && !isFirst && answer.status === 200 && (stale -= 1) >= 0;
      return isStale ? { status: 200, body: '{"status": "ready"}' } : answer;
    };
    expect([await restarting()(), count('order-plz')]).toEqual([['localhost'], 1]);
  });

  test.each([NOT_FOUND, BUSY])(
    'after a restart, the certificate that a lasting %j has withheld is fetched',
    async (answer) => {
      const order = restarting();
      fault = async (path, pass) => (path.startsWith('/certZ') ? answer : pass());
      await expect(order()).rejects.toMatchObject({ status: answer.status });
      fault = async (path, pass) => (path.startsWith('/my-order') ? BUSY : pass());
      await expect(order()).rejects.toMatchObject({ status: 503 });
      fault = undefined;
      expect([await order(), count('order-plz'), count('finalize-order')]).toEqual([['localhost'], 1, 1]);
    },
  );

  test('an order whose certificate stays lost is replaced in the end', async () => {
    const order = restarting();
    fault = async (path, pass) => (path.startsWith('/certZ') && count('order-plz') === 1 ? NOT_FOUND : pass());
    for (const _ of [1, 2]) await expect(order()).rejects.toMatchObject({ status: 404 });
    expect(await order()).toEqual(['localhost']);
  });
});
