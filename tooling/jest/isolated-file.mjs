// Runs one system test file in a Jest worker of its own, inside of the namespaces of `isolate.sh` where the machine allows it.
import { spawnSync } from 'node:child_process';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { Worker } from 'jest-worker';
import { FileCgroups } from './file-cgroups.mjs';

const ISOLATE = join(import.meta.dirname, 'isolate.sh');
const TEST_WORKER = join(createRequire(import.meta.url).resolve('jest-runner'), '../testWorker.js');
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
 * @param {{ globalConfig: object, context: object, needs: ReadonlySet<string>, canIsolate: boolean, signal: AbortSignal }} options
 * @returns {Promise<object>} Jest's result
 */
export async function runIsolated(test, { globalConfig, context, needs, canIsolate, signal }) {
  const { config, moduleMap } = test.context;
  const cgroups = canIsolate ? new FileCgroups(needs.has('real-time') ? REAL_TIME_WEIGHT : 1) : undefined;
  const network = needs.has('registry') ? 'shared' : 'own';
  const isolation = cgroups && {
    execPath: ISOLATE,
    execArgv: [network, cgroups.directories.join(':'), process.execPath, ...process.execArgv],
  };
  const worker = new Worker(TEST_WORKER, {
    exposedMethods: ['worker'],
    forkOptions: { serialization: 'json', stdio: 'pipe', ...isolation },
    maxRetries: 0,
    numWorkers: 1,
    setupArgs: [{ serializableResolvers: [{ config, serializableModuleMap: moduleMap.toJSON() }] }],
  });
  worker.getStdout().on('data', (chunk) => process.stdout.write(chunk));
  worker.getStderr().on('data', (chunk) => process.stderr.write(chunk));
  try {
    const interrupted = new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason)));
    const result = await Promise.race([worker.worker({ config, context, globalConfig, path: test.path }), interrupted]);
    return { ...result, cpuSeconds: cgroups?.readCpuSeconds() ?? result.cpuSeconds };
  } finally {
    await worker.end();
    await cgroups?.remove();
  }
}
