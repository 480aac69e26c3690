// Jest's environment for Node.js, with the time limits of each tier, the guard of unit tests and the search for leaked processes.
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import vm from 'node:vm';
import { TestEnvironment } from 'jest-environment-node';
import { useCodeCache } from './code-cache.mjs';
import { markDescendants, reapDescendants } from './leaked-processes.mjs';
import { saveGlobals } from './saved-globals.mjs';
import { reuseTestKeys } from './test-keys.mjs';
import { tierOf } from './tiers.mjs';
import { guardUnitTest } from './unit-guard.mjs';

/**
 * The limits for a test and for `eventually`, well above what any takes on a busy machine. That of `eventually` is the shorter
 * one, because Jest's timeout would hide its last error.
 */
const LIMITS = {
  unit: { testMs: 60_000, waitMs: 10_000 },
  integration: { testMs: 300_000, waitMs: 120_000 },
  system: { testMs: 900_000, waitMs: 120_000 },
};

reuseTestKeys();
useCodeCache();

/** @type {Map<string, SteppeEnvironment>} by project, for those whose files share modules */
const shared = new Map();

export default class SteppeEnvironment extends TestEnvironment {
  #testPath;
  #testTimeoutMs;
  #stopGuard;
  #mark;
  #previousDirectory = process.cwd();
  /** `deferCleanup` of `@steppe/testing` fills this list. */
  #cleanups = [];
  /** Set if the next file gets this environment too. */
  #restoreGlobals;

  constructor(config, context) {
    const { id, runtime } = config.projectConfig;
    if (shared.has(id)) return shared.get(id).#startFile(config, context);
    // Jest's global object is a proxy, which slows down every use of a global such as `Map`. No option turns that off.
    const { createContext } = vm;
    vm.createContext = () => createContext(vm.constants.DONT_CONTEXTIFY);
    try {
      super(config, context);
    } finally {
      vm.createContext = createContext;
    }
    // Each `expect` captures a stack, for which Jest allows 100 frames.
    this.global.Error.stackTraceLimit = 25;
    this.global[Symbol.for('steppe.cleanups')] = this.#cleanups;
    // Coverage counters belong to one file, and watch mode must see the edits between its runs.
    const { collectCoverage, watch, watchAll } = config.globalConfig;
    if (runtime !== undefined && !collectCoverage && !watch && !watchAll) {
      this.#restoreGlobals = saveGlobals(this.global);
      shared.set(id, this);
    }
    this.#startFile(config, context);
  }

  #startFile({ globalConfig }, { testPath }) {
    const tier = tierOf(testPath);
    this.#testPath = testPath;
    this.#testTimeoutMs = globalConfig.testTimeout ?? LIMITS[tier].testMs;
    this.global[Symbol.for('steppe.waitMs')] = LIMITS[tier].waitMs;
    // A test runs in the directory of its package, wherever Jest was started.
    process.chdir(packageDirectory(dirname(testPath)));
    this.#stopGuard = tier === 'unit' ? guardUnitTest(testPath) : undefined;
    this.#mark = tier === 'unit' ? undefined : markDescendants();
    return this;
  }

  handleTestEvent({ name }, state) {
    if (name === 'setup') state.testTimeout = this.#testTimeoutMs;
    const violation = name === 'run_finish' ? this.#stopGuard?.() : undefined;
    if (violation !== undefined) state.unhandledErrors.push(violation);
  }

  async teardown() {
    // A file that fails to load has no `run_finish`.
    this.#stopGuard?.();
    for (const cleanup of this.#cleanups.splice(0)) cleanup();
    if (this.#mark !== undefined) await reapDescendants(this.#mark, this.#testPath);
    process.chdir(this.#previousDirectory);
    if (this.#restoreGlobals === undefined) return super.teardown();
    this.fakeTimersModern.useRealTimers();
    this.#restoreGlobals();
  }
}

function packageDirectory(directory) {
  const parent = dirname(directory);
  return parent === directory || existsSync(join(directory, 'package.json')) ? directory : packageDirectory(parent);
}
