import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { createKey } from '@steppe/certificates';
import { SystemClock } from '@steppe/runtime';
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
import { parseCertificate } from '../job/certificates.js';
import { AcmeClient } from './acme-client.js';
import { createKeyPair } from './test-key-pair.js';

const program = programOnPath('pebble');

skipUnless(
  describe,
  program !== undefined,
  'pebble is not installed',
)('with Pebble', () => {
  const answers = new Map<string, string>();
  let [server, ca] = ['', ''];
  let pebble: ChildProcess;

  const connect = (email = '', own = answers, logger = new RecordingLogger()) =>
    new AcmeClient({ server, ca, email }, { clock: new SystemClock(), logger, answers: own });

  beforeAll(async () => {
    const site = await MockServer.start(({ url = '' }, response) =>
      response.end(answers.get(url.split('/').at(-1) ?? '')),
    );
    const [{ chain, key }, port] = [await createKeyPair('localhost', Date.now(), 3_600_000), await freePort()];
    [server, ca] = [`https://localhost:${port}/dir`, chain];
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
});
