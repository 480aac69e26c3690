import { expect, test } from '@jest/globals';
import { decodeMemberRecord } from './member-state-file.js';

const RECORD_SCHEMA = {
  version: 1,
  cluster: { id: 'c', epoch: 1 },
  first: { members: ['a'], state: 'new' },
  isEmpty: false,
  hasWorked: true,
};

test('adds absent fields, and keeps unknown ones', () => {
  expect(decodeMemberRecord(JSON.stringify({ ...RECORD_SCHEMA, later: 1 }), 'f')).toEqual({
    ...RECORD_SCHEMA,
    later: 1,
    servers: {},
  });
});

test.each(['', '{"version":1,', 'null', '{"version":1}', JSON.stringify({ ...RECORD_SCHEMA, cluster: {} })])(
  'names the file for %j',
  (stored) => {
    expect(() => decodeMemberRecord(stored, 'f')).toThrow('its member.json is corrupt');
  },
);

test('tells a newer version from damage', () => {
  expect(() => decodeMemberRecord('{"version":2}', 'f')).toThrow('f was written by a newer version of Steppe: upgrade');
});

test.each([{ last: '3.5.16' }, { last: '3.6.5', previous: '3.5.30' }])('keeps the versions %j of etcd', (etcd) => {
  expect(decodeMemberRecord(JSON.stringify({ ...RECORD_SCHEMA, etcd }), 'f').etcd).toEqual(etcd);
});
