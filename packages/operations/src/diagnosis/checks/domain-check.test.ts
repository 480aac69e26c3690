import { expect, test } from '@jest/globals';
import { DOMAIN_CHECK } from './domain-check.js';

const DAY_MS = 86_400_000;
const DOMAIN = { Name: 'a.example.com', Namespace: 'team', App: 'shop', Taken: false };
const SHARE = {
  Namespace: 'team',
  Use: { Routes: 7, Bytes: 1, Domains: 1 },
  Limit: { Routes: 5, Bytes: 1_024, Domains: 1 },
  LeftOut: [{ Job: 'shop', Name: 'web', Instances: 2, Domains: 0 }],
};
const left = (days: number, of = 90, source = 'acme') => ({
  certificates: {
    'a.example.com': {
      source,
      validity: { value: { fromMs: (1_000 + days - of) * DAY_MS, untilMs: (1_000 + days) * DAY_MS } },
    },
  },
});

test.each([
  [left(29), /^$/],
  [left(2, 6), /^$/],
  [left(20), /^warning .*overdue.* -task=controller steppe-ingress/],
  [
    { certificates: { 'a.example.com': { validity: { value: null }, isWaiting: true } } },
    /^critical .*waits.*-max-orders/,
  ],
  [left(20, 365, 'own'), /^warning .*overdue.*certificate add/],
  [left(80, 90, 'earlier'), /^warning .*earlier ACME server/],
  [left(-1), /^critical .*expired/],
  [{ HasController: false }, /^warning .*`steppe ingress enable -namespace=team`/],
  [{ hazard: 'old-controller' }, /^warning .*end it with a tag.*`steppe ingress enable -namespace=team`/],
  [{ hazard: 'old-image' }, /^warning .*default image.*`steppe ingress enable -namespace=team -update`/],
  [{ Shares: [SHARE] }, /^warning .*leaves out 2 instances of "web".* -namespace=team -max-routes=7`/],
  [{ Address: '' }, /^critical .*-node=NODE/],
  [{ Domains: [{ ...DOMAIN, Taken: true }] }, /^warning .*ingress allow -namespace=team -app=shop/],
])('the findings for %j', (changes, expected) => {
  const domains = {
    Address: '192.0.2.1',
    Namespaces: ['team'],
    HasController: true,
    Domains: [DOMAIN],
    certificates: {},
    ...changes,
  };
  const findings = DOMAIN_CHECK.judge({ region: { domains }, nowMs: 1_000 * DAY_MS } as never);
  expect(findings.map((each) => Object.values(each).join(' ')).join('\n')).toMatch(expected);
});
