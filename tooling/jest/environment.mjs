// Jest's environment for Node.js, with the guard of unit tests and three patches that save CPU time. Without one of them, the
// tests of packages/region take longer by 28 % (code-cache.mjs), 33 % (the global object) or 57 % (test-keys.mjs).
import vm from 'node:vm';
import { TestEnvironment } from 'jest-environment-node';
import { reuseTestKeys } from './test-keys.mjs';
import { tierOf } from '../../scripts/test-tiers.mjs';
import { guardUnitTest } from './unit-guard.mjs';

reuseTestKeys();

export default class SteppeEnvironment extends TestEnvironment {
  #stopGuard;
  #previousDirectory = process.cwd();
  /** `deferCleanup` of `@steppe/testing` fills this list. */
  #cleanups = [];

  constructor(config, context) {
    // Jest's global object is a proxy, which slows down every use of a global such as `Map`. No option turns that off.
    const { createContext } = vm;
    vm.createContext = () => createContext(vm.constants.DONT_CONTEXTIFY);
    try {
      super(config, context);
    } finally {
      vm.createContext = createContext;
    }
    this.global[Symbol.for('steppe.cleanups')] = this.#cleanups;
    process.chdir(context.testPath.replace(/(.*)[\\/]src[\\/].*/, '$1'));
    if (tierOf(context.testPath) === 'unit') this.#stopGuard = guardUnitTest(context.testPath);
  }

  handleTestEvent({ name }, state) {
    const violation = name === 'run_finish' ? this.#stopGuard?.() : undefined;
    if (violation !== undefined) state.unhandledErrors.push(violation);
  }

  async teardown() {
    // A file that fails to load has no `run_finish`.
    this.#stopGuard?.();
    for (const cleanup of this.#cleanups) cleanup();
    process.chdir(this.#previousDirectory);
    await super.teardown();
  }
}
