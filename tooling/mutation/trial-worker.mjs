// Runs test files in a child process, which keeps its modules between files and is replaced when a mutant hangs or crashes it.
import { fork } from 'node:child_process';
import { join } from 'node:path';

const MAX_HEAP_BYTES = 768 * 2 ** 20;

export class TrialWorker {
  #globalConfig;
  #child;

  constructor(globalConfig) {
    this.#globalConfig = globalConfig;
  }

  /**
   * @param {import('jest-runner').Test} test
   * @param {{ activeMutant?: string, hitLimit?: number, waitMs?: number, timeoutMs: number }} trial
   * @returns {Promise<{ failure?: string, isTimeout?: boolean, hits?: Record<string, number>, staticHits?: Record<string, number> }>}
   */
  async run({ path, context: { config, moduleMap } }, { timeoutMs, ...trial }) {
    // The child leads a process group, so that the processes of its tests end with it.
    this.#child ??= fork(join(import.meta.dirname, 'worker.mjs'), {
      detached: true,
      stdio: 'ignore',
      env: { ...process.env, JEST_WORKER_ID: '1' },
    });
    const child = this.#child;
    let timer;
    const outcome = await new Promise((resolve) => {
      timer = setTimeout(() => resolve({ failure: 'The file did not end in time.', isTimeout: true }), timeoutMs);
      // Jest sends the progress of single tests as arrays.
      child.on('message', (message) => Array.isArray(message) || resolve(message));
      child.on('exit', () => resolve({ failure: 'The process of the file has crashed.' }));
      const message = {
        path,
        config,
        serializableModuleMap: moduleMap.toJSON(),
        globalConfig: this.#globalConfig,
        ...trial,
      };
      child.send(message, (error) => error && resolve({ failure: error.message }));
    });
    clearTimeout(timer);
    child.removeAllListeners('message').removeAllListeners('exit');
    if (outcome.heapBytes === undefined || outcome.heapBytes > MAX_HEAP_BYTES) this.stop();
    return outcome;
  }

  /** Ends the process. The next file gets a new one, and so loads all modules again. */
  stop() {
    try {
      if (this.#child !== undefined) process.kill(-this.#child.pid, 'SIGKILL');
    } catch (error) {
      if (error.code !== 'ESRCH') throw error;
    }
    this.#child = undefined;
  }
}
