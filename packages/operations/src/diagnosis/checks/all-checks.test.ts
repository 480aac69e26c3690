import { expect, test } from '@jest/globals';
import { CHECKS } from './all-checks.js';
import type { Facts } from './check.js';

const NONE = { value: [] };

const judge = (check: string, region: object): unknown =>
  CHECKS.find(({ id }) => id === check)?.judge({
    region: { servers: NONE, nodes: NONE, csiVolumes: NONE, agents: [], ...region },
    machine: { agents: [] },
  } as unknown as Facts);

test('a hanging etcd is no reason to recover the quorum', () => {
  const region = {
    health: { value: [{ message: 'etcd has stopped answering', code: 'NO_QUORUM' }] },
    leader: { value: { address: '' } },
  };
  expect(judge('region.leader', region)).toMatchObject([
    { kind: 'no-storage', cause: expect.stringContaining('hangs') },
  ]);
});

const COUNTING = { Address: '192.0.2.1', Namespaces: ['shop'], Counters: { Enabled: true } };
const failing = (Failures: number): object => ({
  value: [{ Namespace: 'shop', App: 'a', Requests: 100, Failures, Seconds: 60 }],
});

test.each([
  [COUNTING, { value: [] }, []],
  [COUNTING, failing(49), [{ severity: 'warning', cause: expect.stringContaining('49 of 100') }]],
  [COUNTING, failing(50), [{ severity: 'critical', subject: { label: 'app a in shop' } }]],
  [COUNTING, { missing: 'no answer' }, [{ severity: 'warning', kind: 'unknown' }]],
  [{ ...COUNTING, Counters: { Enabled: false } }, { value: [] }, [{ severity: 'warning', kind: 'uncounted' }]],
])('the requests at the ingress %j with %j are judged', (domains, failingApps, outcomes) => {
  expect(judge('jobs.requests', { domains, failingApps })).toMatchObject(outcomes);
});

test('a namespace that was not read whole is a finding', () => {
  expect(judge('jobs.share', { oversized: new Set(['rival']) })).toMatchObject([{ subject: { namespace: 'rival' } }]);
});

test('enable_debug is a gap in the ACLs', () => {
  const agents = [true, false].map((hasDebug) => ({ settings: { value: { hasAcl: true, hasDebug } } }));
  expect(judge('security.acl', { agents })).toMatchObject([{ cause: expect.stringContaining('enable_debug') }]);
});

test.each([
  [
    { value: { version: '3.7.1', replacement: { release: '3.7.9', advice: 'Update it.' } } },
    [{ cause: expect.stringContaining('3.7.1, and releases before 3.7.9'), remedy: 'Update it.' }],
  ],
  [{ value: { version: '9.0.0' } }, []],
  [{ missing: 'denied' }, [{ reason: 'denied' }]],
])('a Traefik with %j is judged', (traefik, outcomes) => {
  expect(judge('jobs.traefik', { domains: { traefik } })).toMatchObject(outcomes);
});
