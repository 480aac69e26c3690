import { expect, test } from '@jest/globals';
import type { Leadership } from '@steppe/state';
import { LeaderCheck } from './server-checks.js';

const leadership = { leader: () => undefined } as Leadership;
const signal = () => new AbortController().signal;

test('a stale check names the fault of the storage that explains a missing leader', () => {
  const check = new LeaderCheck(leadership, {
    trouble: { message: 'the etcd cluster has no quorum', isWritable: false },
  });
  expect(check.check({ stale: true, signal })).toEqual({
    ok: false,
    message: 'no leader: the etcd cluster has no quorum',
  });
  expect(check.check({ stale: false, signal })).toMatchObject({ message: 'No cluster leader' });
});

test('a warning of the storage is no cause', () => {
  const check = new LeaderCheck(leadership, { trouble: { message: 'etcd will fill up', isWritable: true } });
  expect(check.check({ stale: true, signal })).toMatchObject({ message: 'no leader' });
});
