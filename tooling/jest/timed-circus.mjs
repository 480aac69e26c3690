// Jest's test framework, which also notes the CPU time of each file. The cgroups of a system test file give a more exact figure.
import { readFileSync } from 'node:fs';
import circus from 'jest-circus/runner';

const TICKS_PER_SECOND = 100;

/** @returns {number} the CPU time of this process and, on Linux, of the child processes that have ended */
function readCpuSeconds() {
  const { user, system } = process.cpuUsage();
  const stat = process.platform === 'linux' ? readFileSync('/proc/self/stat', 'utf8').split(') ').at(-1) : '';
  const { 13: childUser = 0, 14: childSystem = 0 } = stat.split(' ');
  return (user + system) / 1e6 + (Number(childUser) + Number(childSystem)) / TICKS_PER_SECOND;
}

export default async function runTimed(...args) {
  const before = readCpuSeconds();
  const result = await circus.default(...args);
  return Object.assign(result, { cpuSeconds: readCpuSeconds() - before });
}
