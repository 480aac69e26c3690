// Runs one system test file in a Jest worker of its own, inside of the namespaces of `isolate.sh` where the machine allows it.
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { FileCgroups } from './file-cgroups.mjs';
import { FileWorker } from './file-worker.mjs';

const ISOLATE = join(import.meta.dirname, 'isolate.sh');
/** A file that races the clock gets the CPU before others, and before whatever else runs on the machine. */
const REAL_TIME_WEIGHT = 3;

/** @returns {Promise<string | undefined>} why this machine cannot isolate files */
export async function findObstacle() {
  if (process.platform !== 'linux' || process.getuid() !== 0) return 'that needs root on Linux';
  const cgroups = new FileCgroups(1);
  const { status, stderr } = spawnSync(ISOLATE, ['own', cgroups.directories.join(':'), 'true'], { encoding: 'utf8' });
  await cgroups.remove();
  return status === 0 ? undefined : `isolate.sh failed: ${stderr?.trim()}`;
}

/**
 * @param {import('jest-runner').Test} test
 * @param {{ globalConfig: object, needs: ReadonlySet<string>, canIsolate: boolean, signal: AbortSignal }} options
 * @returns {Promise<object>} Jest's result
 */
export async function runIsolated(test, { globalConfig, needs, canIsolate, signal }) {
  const cgroups = canIsolate ? new FileCgroups(needs.has('real-time') ? REAL_TIME_WEIGHT : 1) : undefined;
  const network = needs.has('registry') ? 'shared' : 'own';
  const isolation = cgroups && {
    execPath: ISOLATE,
    execArgv: [network, cgroups.directories.join(':'), process.execPath, ...process.execArgv],
  };
  const worker = new FileWorker([test], globalConfig, isolation);
  try {
    const result = await worker.run(test, signal);
    return { ...result, cpuSeconds: cgroups?.readCpuSeconds() ?? result.cpuSeconds };
  } finally {
    await worker.end();
    await cgroups?.remove();
  }
}
