// Jest's runner, except that each system test file gets a process and namespaces of its own, that other files stay in the worker
// of their package, and that a failure can end the run.
import { relative } from 'node:path';
import TestRunner from 'jest-runner';
import { FileWorker } from './file-worker.mjs';
import { findObstacle, runIsolated } from './isolated-file.mjs';
import { runByPackage } from './package-pool.mjs';
import { runPool } from './system-pool.mjs';
import { readNeeds, tierOf } from './tiers.mjs';

/** Set by `scripts/test.mjs`. Plain Jest runs every file exactly once. */
const { STEPPE_ON_FAILURE } = process.env;

export default class SteppeRunner extends TestRunner {
  #listeners = new Map();
  #started = new Set();
  #hasFailed = false;

  on(name, listener) {
    this.#listeners.set(name, listener);
    return super.on(name, async (event) => {
      const [test, result] = event;
      if (name === 'test-file-start') this.#started.add(test.path);
      // Jest reports an empty error for each file that it leaves out.
      if (name === 'test-file-failure' && !this.#started.has(test.path)) return;
      if (name === 'test-file-failure' || (name === 'test-file-success' && hasFailed(result))) this.#hasFailed = true;
      await listener(event);
    });
  }

  async runTests(tests, watcher, options) {
    // A debugger needs the tests in its own process.
    const isIsolated = (test) => tierOf(test.path) === 'system' && !this._globalConfig.runInBand;
    const shared = tests.filter((test) => !isIsolated(test));
    // Unlike Jest's `bail`, this lets the running files finish, so that they stop their agents.
    const isInterrupted = () => watcher.isInterrupted() || (STEPPE_ON_FAILURE === 'stop' && this.#hasFailed);
    const interrupt = new AbortController();
    const { signal } = interrupt;
    watcher.on('change', ({ interrupted }) => interrupted && interrupt.abort());
    const sharesModules = shared.some(({ context }) => context.config.runtime !== undefined);
    if (sharesModules && !options.serial && this._globalConfig.maxWorkers > 1) {
      await this.#runSharingFiles(shared, isInterrupted, signal);
    } else if (shared.length > 0)
      await super.runTests(shared, { isInterrupted, on: watcher.on.bind(watcher) }, options);
    if (tests.some(isIsolated) && !isInterrupted()) await this.#runSystemFiles(tests.filter(isIsolated), signal);
  }

  async #runSharingFiles(tests, isInterrupted, signal) {
    const start = () => new FileWorker(tests, this._globalConfig);
    const workers = Array.from({ length: Math.min(tests.length, this._globalConfig.maxWorkers) }, () => ({
      process: start(),
    }));
    await runByPackage(tests, {
      workers,
      packageOf: ({ context }) => context.config.id,
      run: async (test, worker) => {
        if (isInterrupted()) return;
        await this.#emit('test-file-start', test);
        try {
          const result = await worker.process.run(test, signal);
          this.#hasFailed ||= hasFailed(result);
          await this.#emit('test-file-success', test, result);
        } catch (error) {
          if (signal.aborted) return;
          this.#hasFailed = true;
          await this.#emit('test-file-failure', test, error);
          // The file may have ended the process.
          await worker.process.end();
          worker.process = start();
        }
      },
    });
    await Promise.all(workers.map((worker) => worker.process.end()));
  }

  async #runSystemFiles(tests, signal) {
    const obstacle = await findObstacle();
    if (obstacle !== undefined) process.stderr.write(`System tests run without namespaces, because ${obstacle}.\n`);
    const needs = new Map(tests.map((test) => [test, readNeeds(test.path)]));
    const settings = { globalConfig: this._globalConfig, canIsolate: obstacle === undefined, signal };

    await runPool(tests, {
      size: this._globalConfig.maxWorkers,
      mayRetry: STEPPE_ON_FAILURE !== undefined,
      stopsEarly: STEPPE_ON_FAILURE === 'stop',
      isRealTime: (test) => needs.get(test).has('real-time'),
      run: async (test) => {
        if (signal.aborted) return { hasFailed: false };
        if (!this.#started.has(test.path)) await this.#emit('test-file-start', test);
        this.#started.add(test.path);
        const outcome = await runIsolated(test, { ...settings, needs: needs.get(test) }).then(
          (result) => ({ result, hasFailed: hasFailed(result), message: result.failureMessage }),
          (error) => ({ error, hasFailed: true, message: error.stack ?? error.message }),
        );
        // Its report may be held back until the end, which can be an hour later.
        if (outcome.hasFailed && STEPPE_ON_FAILURE !== undefined) {
          process.stderr.write(`FAILED ${relative(this._globalConfig.rootDir, test.path)}\n${outcome.message ?? ''}\n`);
        }
        return outcome;
      },
      report: async (test, { result, error }, first) => {
        if (signal.aborted) return;
        if (result === undefined) await this.#emit('test-file-failure', test, error);
        else await this.#emit('test-file-success', test, { ...result, firstFailure: first?.message });
      },
    });
  }

  #emit(name, ...event) {
    return this.#listeners.get(name)(event);
  }
}

const hasFailed = (result) => result.numFailingTests > 0 || result.testExecError !== undefined;
