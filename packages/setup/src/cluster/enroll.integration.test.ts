import { expect, test } from '@jest/globals';
import { createKey } from '@steppe/certificates';
import { caPin } from '@steppe/certificates/internal';
import { SystemClock } from '@steppe/runtime';
import { once } from 'node:events';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { DEFAULT_SETTINGS } from '../plan/settings.js';
import { issueLocally, newKeys } from '../steps/founding-keys.js';
import { enroll } from './enroll.js';

const clock = new SystemClock();
const [pinned, other] = await Promise.all([newKeys(clock.now()), newKeys(clock.now())]);

test.each([
  { what: 'a client of the cluster', role: 'client', issuer: pinned, skewMs: 0, error: 'not for server.global.nomad' },
  { what: 'a server that only lists the pinned CA', role: 'server', issuer: other, skewMs: 0, error: 'has not proved' },
  { what: 'a server with another time', role: 'server', issuer: pinned, skewMs: 3_600_000, error: 'seconds behind' },
] as const)('the token is not sent to $what', async ({ role, issuer, skewMs, error }) => {
  const key = createKey();
  const cert = await issueLocally(
    { role, key, settings: DEFAULT_SETTINGS },
    { certificate: issuer.ca, key: issuer.caKey },
    clock.now(),
  );
  const paths: (string | undefined)[] = [];
  const server = createServer({ key, cert }, (request, response) => {
    paths.push(request.url);
    response.end(JSON.stringify({ CA: pinned.ca + other.ca, Region: 'global', Time: new Date(clock.now() + skewMs) }));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  try {
    const endpoint = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
    const token = { role: 'server', id: '0', secret: '0', pin: caPin(pinned.ca) } as const;
    await expect(enroll(endpoint, { token, key, name: 'alder', hosts: [] }, clock)).rejects.toThrow(error);
    expect(paths).toEqual(['/v1/join/ca']);
  } finally {
    server.close();
  }
});
