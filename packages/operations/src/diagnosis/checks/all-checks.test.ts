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
