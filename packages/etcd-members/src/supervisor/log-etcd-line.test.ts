import { expect, test } from '@jest/globals';
import { RecordingLogger } from '@steppe/testing';
import { logEtcdLine } from './log-etcd-line.js';

const entry = (fields: object): string => JSON.stringify({ ts: '2026-01-01T00:00:00Z', ...fields });

test.each([
  [
    entry({ level: 'warn', msg: 'slow disk', caller: 'wal/wal.go:1', took: '2s' }),
    'warn',
    'slow disk',
    { caller: 'wal/wal.go:1', took: '2s' },
  ],
  [entry({ level: 'fatal', msg: 'no space', stacktrace: 'x' }), 'error', 'no space', {}],
  [
    entry({ level: 'info', msg: 'added member', caller: 'membership/cluster.go:1' }),
    'info',
    'added member',
    { caller: 'membership/cluster.go:1' },
  ],
  [
    entry({ level: 'info', msg: 'started remote peer', caller: 'rafthttp/peer.go:1' }),
    'debug',
    'started remote peer',
    { caller: 'rafthttp/peer.go:1' },
  ],
  [
    entry({ level: 'info', msg: 'raft.node: a elected leader b', caller: 'raft/node.go:1' }),
    'info',
    'raft.node: a elected leader b',
    { caller: 'raft/node.go:1' },
  ],
  [
    entry({ level: 'warn', msg: 'simple token is not cryptographically signed' }),
    'debug',
    'simple token is not cryptographically signed',
    {},
  ],
  [
    'WARNING: 2026/01/01 [core] grpc: transport is closing',
    'debug',
    'WARNING: 2026/01/01 [core] grpc: transport is closing',
    undefined,
  ],
  ['panic: out of memory', 'error', 'panic: out of memory', undefined],
])('%s', (line, level, message, fields) => {
  const logger = new RecordingLogger();
  logEtcdLine(line, logger);
  expect(logger.lines).toMatchObject([{ level, message, ...(fields === undefined ? {} : { fields }) }]);
});

test('an empty line is not logged', () => {
  const logger = new RecordingLogger();
  logEtcdLine('', logger);
  expect(logger.lines).toEqual([]);
});

test.each([
  ['accept unix etcd.sock: use of closed network connection', 'debug'],
  ['http: Server closed', 'debug'],
  ['accept unix etcd.sock: too many open files', 'error'],
])('a listener that ends with "%s" is logged at the level %s', (error, level) => {
  const logger = new RecordingLogger();
  logEtcdLine(entry({ level: 'error', msg: 'setting up serving from embedded etcd failed.', error }), logger);
  expect(logger.lines).toMatchObject([{ level }]);
});
