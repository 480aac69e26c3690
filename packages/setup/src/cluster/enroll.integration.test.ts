import { expect, test } from '@jest/globals';
import { createKey } from '@steppe/certificates';
import { caPin } from '@steppe/certificates/internal';
import { SystemClock } from '@steppe/runtime';
import { SimClock } from '@steppe/runtime/simulation';
import { MockServer } from '@steppe/testing';
import type { ServerResponse } from 'node:http';
import { problemsOf } from '../errors.js';
import { DEFAULT_SETTINGS } from '../plan/settings.js';
import { issueLocally, generateKeys } from '../steps/founding-keys.js';
import { enroll } from './enroll.js';

const clock = new SystemClock();
const [pinned, other] = await Promise.all([generateKeys(clock.now()), generateKeys(clock.now())]);

test.each([
  { what: 'a client of the cluster', role: 'client', issuer: pinned, skewMs: 0, error: 'not for server.global.nomad' },
  { what: 'a server that only lists the pinned CA', role: 'server', issuer: other, skewMs: 0, error: 'has not proved' },
  { what: 'a server with another time', role: 'server', issuer: pinned, skewMs: 3_600_000, error: 'seconds behind' },
  { what: 'a server that is too old', role: 'server', issuer: pinned, skewMs: 0, error: 'to 0.6.0 first' },
] as const)('the token is not sent to $what', async ({ what, role, issuer, skewMs, error }) => {
  const key = createKey();
  const cert = await issueLocally(
    { role, key, settings: DEFAULT_SETTINGS },
    { certificate: issuer.ca, key: issuer.caKey },
    clock.now(),
  );
  const Version = what.endsWith('too old') ? '0.5.0' : '0.6.0';
  const paths: (string | undefined)[] = [];
  const server = await MockServer.start(
    (request, response) => {
      paths.push(request.url);
      response.end(
        JSON.stringify({ CA: pinned.ca + other.ca, Region: 'global', Time: new Date(clock.now() + skewMs), Version }),
      );
    },
    { tls: { key, cert } },
  );
  const endpoint = { host: '127.0.0.1', port: server.port };
  const token = { role: 'server', id: '0', secret: '0', pin: caPin(pinned.ca) } as const;
  await expect(
    enroll(endpoint, { token, key, name: 'alder', hosts: [] }, { clock, warn: () => undefined }),
  ).rejects.toThrow(error);
  expect(paths).toEqual(['/v1/join/ca']);
});

/** Enrolls a client at a server that refuses it. */
async function enrollRefused(answer: (path: string, response: ServerResponse, time: SimClock) => unknown) {
  const key = createKey();
  const authority = { certificate: pinned.ca, key: pinned.caKey };
  const cert = await issueLocally({ role: 'server', key, settings: DEFAULT_SETTINGS }, authority, clock.now());
  const time = new SimClock();
  const server = await MockServer.start(
    ({ url = '' }, response) => {
      if (url !== '/v1/join/ca') answer(url, response, time);
      else response.end(JSON.stringify({ CA: pinned.ca, Region: 'global', Time: new Date(time.now()) }));
    },
    { tls: { key, cert } },
  );
  const warnings: string[] = [];
  const endpoint = { host: '127.0.0.1', port: server.port };
  const token = { role: 'client', id: '0', secret: '0', pin: caPin(pinned.ca) } as const;
  const host = { clock: time, warn: (line: string) => void warnings.push(line) };
  const problems = await enroll(endpoint, { token, key, name: 'alder', hosts: [] }, host).then(() => [], problemsOf);
  return { ...problems[0], warnings };
}

test('a server without a quorum is reported while it is awaited', async () => {
  const refusal = await enrollRefused(async (_, response, time) => {
    await time.advance(31_000);
    response.writeHead(503).end('no quorum');
  });
  expect(refusal).toMatchObject({
    remedy: expect.stringContaining('start the servers'),
    isNameTaken: false,
    warnings: [expect.stringContaining('may have no quorum')],
  });
});
