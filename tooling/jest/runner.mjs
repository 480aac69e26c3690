// Jest's runner, except that each system test file gets a process and namespaces of its own, and that a failure can end the run.
import { relative } from 'node:path';
import TestRunner from 'jest-runner';
import { findObstacle, runIsolated } from './isolated-file.mjs';
import { runPool } from './system-pool.mjs';
import { readNeeds, tierOf } from './tiers.mjs';

/** Set by `scripts/test.mjs`. Plain Jest runs every file exactly once. */
const { STEPPE_ON_FAILURE } = process.env;
/** Set by `scripts/test-changed.mjs`. No file starts after this time, which is in milliseconds since the epoch. */
const DEADLINE = Number(process.env.STEPPE_TEST_DEADLINE ?? Number.POSITIVE_INFINITY);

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
    // Some tests start Jest themselves, which must not inherit the deadline.
    delete process.env.STEPPE_TEST_DEADLINE;
    // A debugger needs the tests in its own process.
    const isIsolated = (test) => tierOf(test.path) === 'system' && !this._globalConfig.runInBand;
    const shared = tests.filter((test) => !isIsolated(test));
    // Unlike Jest's `bail`, this lets the running files finish, so that they stop their agents.
    const isInterrupted = () =>
      watcher.isInterrupted() || Date.now() > DEADLINE || (STEPPE_ON_FAILURE === 'stop' && this.#hasFailed);
    if (shared.length > 0) await super.runTests(shared, { isInterrupted, on: watcher.on.bind(watcher) }, options);
    if (tests.some(isIsolated) && !isInterrupted()) await this.#runSystemFiles(tests.filter(isIsolated), watcher);
  }

  async #runSystemFiles(tests, watcher) {
    const obstacle = await findObstacle();
    if (obstacle !== undefined) process.stderr.write(`System tests run without namespaces, because ${obstacle}.\n`);
    const interrupt = new AbortController();
    watcher.on('change', ({ interrupted }) => interrupted && interrupt.abort());
    const needs = new Map(tests.map((test) => [test, readNeeds(test.path)]));
    const settings = { globalConfig: this._globalConfig, context: {}, canIsolate: obstacle === undefined };

    await runPool(tests, {
      size: this._globalConfig.maxWorkers,
      mayRetry: STEPPE_ON_FAILURE !== undefined,
      stopsEarly: STEPPE_ON_FAILURE === 'stop',
      isRealTime: (test) => needs.get(test).has('real-time'),
      run: async (test) => {
        if (watcher.isInterrupted()) return { hasFailed: false };
        if (!this.#started.has(test.path)) await this.#emit('test-file-start', test);
        this.#started.add(test.path);
        const signal = AbortSignal.any([interrupt.signal]);
        const outcome = await runIsolated(test, { ...settings, needs: needs.get(test), signal }).then(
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
        if (watcher.isInterrupted()) return;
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
