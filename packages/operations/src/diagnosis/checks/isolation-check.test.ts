import { expect, test } from '@jest/globals';
import { NOT_SUPPORTED } from '../facts/region-reader.js';
import type { Facts, Outcome } from './check.js';
import { ISOLATION_CHECK } from './isolation-check.js';

const gapsOf = (codes?: readonly string[]): unknown => codes?.map((code) => ({ code, detail: 'the detail' }));

function judge(codes?: readonly string[], { isDev = false, local = [] as string[] } = {}): readonly Outcome[] {
  const agent = {
    subject: { label: 'node a' },
    settings: { value: { isDev, nodeId: 'a' } },
    isolation: { value: gapsOf(codes) },
  };
  const region = { servers: { value: [] }, nodes: { value: [] }, agents: [agent] };
  return ISOLATION_CHECK.judge({ region, machine: { agents: [{ isolation: gapsOf(local) }] } } as unknown as Facts);
}

test.each(['NO_TMPFS', 'NO_CGROUPS', 'NO_SANDBOX', 'FILES_VISIBLE', 'OF_A_NEWER_AGENT'])(
  '%s is a warning, except on a development agent',
  (kind) => {
    expect(judge([kind])).toMatchObject([{ kind, severity: 'warning', cause: expect.stringContaining('the detail') }]);
    expect(judge([kind], { isDev: true })).toMatchObject([{ severity: 'info' }]);
  },
);

test('an agent without root is reported once for what follows from that', () => {
  expect(judge(['NOT_ROOT', 'NO_TMPFS', 'NO_SANDBOX'])).toMatchObject([{ kind: 'NOT_ROOT', severity: 'info' }]);
});

test('a node passes only if it has looked and found nothing', () => {
  expect(judge([])).toEqual([]);
  expect(judge()).toEqual([{ subject: { label: 'node a' }, reason: NOT_SUPPORTED }]);
  expect(judge(['UNKNOWN'])).toMatchObject([{ reason: 'the detail' }]);
});

test('secrets on the disk of this machine are reported once, also if its agent does not tell', () => {
  const local = ['SECRETS_ON_DISK'];
  expect(judge(undefined, { local })[0]).toMatchObject({ subject: { kind: 'machine' }, severity: 'warning' });
  expect(judge(local, { local })).toMatchObject([{ subject: { label: 'node a' } }]);
});
