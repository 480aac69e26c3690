import { expect, test } from '@jest/globals';
import { isSameProcess, processId } from './process-id.js';

const onLinux = process.platform === 'linux' ? test : test.skip;

onLinux('a process of another boot is not the same, even with the same pid and start time', () => {
  const self = processId(process.pid);
  expect([isSameProcess(self), isSameProcess({ ...self, boot: 'earlier' })]).toEqual([true, false]);
});

test('an id without a boot, as earlier releases stored it, still identifies its process', () => {
  const { pid, start } = processId(process.pid);
  expect([isSameProcess({ pid, start }), isSameProcess({ pid, start: `${start}0` })]).toEqual([true, false]);
});
