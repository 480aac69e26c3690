import { expect, test } from '@jest/globals';
import { SimClock } from '@steppe/testing';
import { EtcdCrashes } from './etcd-crashes.js';

const fatal = (error: string, msg = 'discovery failed'): string => JSON.stringify({ level: 'fatal', msg, error });
const BOLT_FRAME = 'go.etcd.io/bbolt.(*Tx).checkBucket.func1(0x7f7adc007000)';

function crash(times: number, lines: readonly string[], clock = new SimClock()): EtcdCrashes {
  const crashes = new EtcdCrashes(clock);
  for (let count = 0; count < times; count += 1) {
    for (const line of lines) crashes.noteLine(line);
    crashes.noteExit();
  }
  return crashes;
}

test.each([
  ['rollback', ['panic: tocommit(90) is out of range [lastIndex(41)].']],
  ['database is corrupt', [fatal('invalid database', 'failed to open database')]],
  ['database is corrupt', ['fatal error: fault', 'runtime.sigpanic()', BOLT_FRAME]],
  ['database is older', [fatal("failed to find database snapshot file (snap: snapshot file doesn't exist)")]],
  ['log is corrupt', [fatal('walpb: crc mismatch')]],
  ['snapshot is corrupt', [fatal('snap: crc mismatch')]],
])('repeated crashes show: %s', (damage, lines) => {
  expect(crash(2, lines).damage).toBeUndefined();
  expect(crash(3, lines).damage).toContain(damage);
});

test.each([
  ['a kill', []],
  ['a port', [fatal('listen unix a:1: bind: address already in use')]],
  ['a version', [fatal('', 'invalid downgrade; server version is lower than determined cluster version')]],
  ['a full disk', [fatal('write data/member/wal/0.wal: no space left on device')]],
  ['a wrong owner', [fatal('open data/member/snap: permission denied')]],
  ['too little memory', ['fatal error: runtime: out of memory', BOLT_FRAME]],
  ['a bug elsewhere', ['panic: runtime error', 'go.etcd.io/etcd/lease.(*lessor).Renew()', BOLT_FRAME]],
  ['a warning', [JSON.stringify({ level: 'warn', msg: 'failed to read a snap file', error: 'snap: crc mismatch' })]],
])('%s is no damage', (_, lines) => {
  expect(crash(5, lines).damage).toBeUndefined();
});

test('crashes that have ended are forgotten', async () => {
  const clock = new SimClock();
  const crashes = crash(3, [fatal('walpb: crc mismatch')], clock);
  await clock.advance(60_000);
  expect(crashes.damage).toBeUndefined();
});
