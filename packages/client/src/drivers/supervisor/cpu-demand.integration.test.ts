import { expect, test } from '@jest/globals';
import { eventually, skipUnless } from '@steppe/testing';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, rmdirSync, writeFileSync } from 'node:fs';
import { findChild } from './process-group.js';
import { demandOfProcesses } from './cpu-demand.js';

const FREEZER = '/sys/fs/cgroup/freezer';
const HAS_V1 = existsSync(FREEZER);
const testOnLinux = skipUnless(test, process.platform === 'linux', 'needs Linux');
const testAsRoot = skipUnless(test, process.platform === 'linux' && process.getuid?.() === 0, 'needs root');

/** Runs a script in a child of a waiting shell, as a shim does. */
async function withTask(script: string, check: (shim: number) => Promise<void>): Promise<void> {
  const shim = spawn('/bin/sh', ['-c', `(echo; ${script}); :`], { detached: true });
  await once(shim.stdout, 'data');
  try {
    await check(Number(shim.pid));
  } finally {
    process.kill(-Number(shim.pid), 'SIGKILL');
    await once(shim, 'close');
  }
}

testOnLinux('a task that spins wants a CPU, and uses it', () =>
  withTask('while :; do :; done', (shim) =>
    eventually(() => {
      expect(demandOfProcesses(shim)?.wantsCpu).toBe(true);
      expect(demandOfProcesses(shim)?.usedMs).toBeGreaterThan(0);
    }),
  ),
);

testAsRoot('a sleeping task wants a CPU only while its cgroup is frozen', async () => {
  const cgroup = `${HAS_V1 ? FREEZER : '/sys/fs/cgroup'}/steppe-test-${process.pid}`;
  const [file, frozen, thawed] = HAS_V1 ? ['freezer.state', 'FROZEN', 'THAWED'] : ['cgroup.freeze', '1', '0'];
  mkdirSync(cgroup);
  try {
    await withTask('exec sleep 600', async (shim) => {
      writeFileSync(`${cgroup}/cgroup.procs`, `${findChild(shim)}`);
      await eventually(() => expect(demandOfProcesses(shim)?.wantsCpu).toBe(false));
      writeFileSync(`${cgroup}/${file}`, frozen);
      try {
        await eventually(() => expect(demandOfProcesses(shim)?.wantsCpu).toBe(true));
      } finally {
        writeFileSync(`${cgroup}/${file}`, thawed);
      }
    });
  } finally {
    await eventually(() => rmdirSync(cgroup));
  }
});
