// One of Jest's worker processes, for runners that decide themselves where each file runs.
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { Worker } from 'jest-worker';

const TEST_WORKER = join(createRequire(import.meta.url).resolve('jest-runner'), '../testWorker.js');

export class FileWorker {
  #worker;
  #globalConfig;

  /**
   * @param {readonly import('jest-runner').Test[]} tests - those that it may be given
   * @param {object} globalConfig
   * @param {{ execPath: string, execArgv: string[] }} [command] - what starts the process, instead of Node.js
   */
  constructor(tests, globalConfig, command) {
    const projects = new Set(tests.map(({ context }) => context));
    const serializableResolvers = Array.from(projects, ({ config, moduleMap }) => ({
      config,
      serializableModuleMap: moduleMap.toJSON(),
    }));
    this.#globalConfig = globalConfig;
    this.#worker = new Worker(TEST_WORKER, {
      exposedMethods: ['worker'],
      forkOptions: { serialization: 'json', stdio: 'pipe', ...command },
      // Jest counts the replacement of a process that has grown too large as a retry.
      ...(tests.length > 1
        ? { idleMemoryLimit: globalConfig.workerIdleMemoryLimit, maxRetries: 1 }
        : { maxRetries: 0 }),
      numWorkers: 1,
      setupArgs: [{ serializableResolvers }],
    });
    this.#worker.getStdout().on('data', (chunk) => process.stdout.write(chunk));
    this.#worker.getStderr().on('data', (chunk) => process.stderr.write(chunk));
  }

  /**
   * @param {import('jest-runner').Test} test
   * @param {AbortSignal} signal
   * @returns {Promise<object>} Jest's result
   */
  run({ context: { config }, path }, signal) {
    const ofFile = AbortSignal.any([signal]);
    const interrupted = new Promise((_, reject) => ofFile.addEventListener('abort', () => reject(ofFile.reason)));
    const globalConfig = this.#globalConfig;
    return Promise.race([this.#worker.worker({ config, context: {}, globalConfig, path }), interrupted]);
  }

  end() {
    return this.#worker.end();
  }
}
