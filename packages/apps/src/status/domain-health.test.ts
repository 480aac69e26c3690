import { expect, test } from '@jest/globals';
import type { IngressStatus } from '@steppe/api';
import { checkDomains, withDomains } from './domain-health.js';

const DAY_MS = 86_400_000;
const validFor = (days: number) => async () => ({
  fromMs: Date.now() - 80 * DAY_MS,
  untilMs: Date.now() + days * DAY_MS,
});
const taken = { Name: 'a.test', Namespace: 'default', App: 'shop', Taken: true };

test.each<[string, string, object, () => Promise<{ fromMs: number; untilMs: number } | null>]>([
  ['a certificate', 'healthy', {}, validFor(60)],
  ['an overdue renewal', 'healthy', {}, validFor(1)],
  ['an expired certificate', 'degraded', {}, validFor(-1)],
  ['no certificate', 'degraded', {}, async () => null],
  ['no answer', 'unknown', {}, () => Promise.reject(new Error('refused'))],
  ['no ingress', 'degraded', { Namespaces: [] }, validFor(60)],
  ['an ingress that is down', 'degraded', { Address: '' }, validFor(60)],
  ['a domain of another app', 'degraded', { Domains: [taken] }, validFor(60)],
])('an app with %s is %s', async (_, Health, changes, askCertificate) => {
  const ingress = {
    Address: '192.0.2.1',
    Namespaces: ['default'],
    Domains: [],
    ...changes,
  } as unknown as IngressStatus;
  const route = { namespace: 'default', name: 'shop', domains: ['a.test'] };
  const findings = await checkDomains(ingress, route, { askCertificate, isOrderWaiting: async () => false });
  expect(withDomains({ Health: 'healthy', Problems: [] }, findings)).toMatchObject({
    Health,
    Problems: { length: Health === 'healthy' ? 0 : 1 },
  });
  for (const other of ['failing', 'stopped'])
    expect(withDomains({ Health: other, Problems: [] }, findings).Health).toBe(other);
});
