import { expect, jest, test } from '@jest/globals';
import { createKey } from '@steppe/certificates';
import * as http from '@steppe/runtime/http/internal';
import { createTempDirectory, importWithMocks, RecordingLogger, SimClock } from '@steppe/testing';
import { createPrivateKey } from 'node:crypto';
import { join } from 'node:path';
import type * as original from './acme-client.js';
import { OpenOrders } from './open-orders.js';

type RecordingClock = SimClock & { readonly requests: string[] };

// In this copy, the authority never answers, and the clock gets the paths of the requests.
const { AcmeClient } = await importWithMocks<typeof original>(jest, new URL('acme-client.ts', import.meta.url), {
  '@steppe/runtime/http/internal': {
    ...http,
    httpRequest: ({ url }: { url: URL }, { clock }: { clock: RecordingClock }) =>
      new Promise(() => void clock.requests.push(url.pathname)),
  },
});

test("32 orders that start together stay within Let's Encrypt's burst of 10 nonces, and its 20 a second", async () => {
  const clock: RecordingClock = Object.assign(new SimClock(), { requests: [] });
  const deps = { clock, logger: new RecordingLogger() };
  const orders = new OpenOrders(join(createTempDirectory(), 'orders.json'), deps);
  const client = new AcmeClient({ server: '', ca: '', email: '' }, { ...deps, answers: new Map(), orders });
  const directory = { newNonce: 'https://ca.test/nonce', newAccount: '', newOrder: 'https://ca.test/order' };
  const session = { directory, key: createPrivateKey(createKey()), kid: 'account' };
  for (let n = 0; n < 32; n += 1) void client.order(session, `${n}.test`);
  for (let ms = 0; ms < 4_000; ms += 100) {
    await clock.advance(ms === 0 ? 0 : 100);
    expect(clock.requests.length).toBeLessThanOrEqual(10 + (20 * ms) / 1_000);
  }
  expect(clock.requests).toEqual(Array.from({ length: 32 }, () => '/nonce'));
});
