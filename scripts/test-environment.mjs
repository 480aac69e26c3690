import asyncHooks from 'node:async_hooks';
import { readFileSync } from 'node:fs';
import vm from 'node:vm';
import './code-cache.mjs';
import { TestEnvironment } from 'jest-environment-node';
import { TEST_KEYS } from './test-keys.mjs';
import { tierOf } from './test-tiers.mjs';
import { guardUnitTest } from './unit-guard.mjs';

const { subtle } = globalThis.crypto;
const generateKey = subtle.generateKey.bind(subtle);
let keys;
let next = 0;

/** Returns the stored RSA keys in turn. Generates keys of other kinds. */
subtle.generateKey = async (algorithm, extractable, usages) => {
  if (algorithm.name !== 'RSASSA-PKCS1-v1_5' || algorithm.modulusLength !== 2048) {
    return generateKey(algorithm, extractable, usages);
  }
  keys ??= JSON.parse(readFileSync(TEST_KEYS, 'utf8'));
  const pair = keys[next % keys.length];
  next += 1;
  const [publicKey, privateKey] = await Promise.all([
    subtle.importKey('jwk', pair.publicKey, algorithm, true, ['verify']),
    subtle.importKey('jwk', pair.privateKey, algorithm, extractable, ['sign']),
  ]);
  return { publicKey, privateKey };
};

/**
 * Holds the test that runs, for Jest. Its own storage follows every promise, which costs up to a tenth of a test's time, and is
 * needed only for tests that run at the same time.
 */
class CurrentTest {
  #context;

  getStore() {
    return this.#context;
  }

  async run(context, callback) {
    const outer = this.#context;
    this.#context = context;
    try {
      return await callback();
    } finally {
      this.#context = outer;
    }
  }
}

asyncHooks.AsyncLocalStorage = new Proxy(asyncHooks.AsyncLocalStorage, {
  construct(AsyncLocalStorage, settings) {
    const [, , caller = ''] = String(new Error('only for its stack').stack).split('\n');
    return caller.includes('jest-circus') ? new CurrentTest() : new AsyncLocalStorage(...settings);
  },
});

/**
 * Jest's environment for Node.js, but with an ordinary global object. Jest's own is a proxy, which makes every use of a global such
 * as `Map` slow: tests that compute took half as much time again.
 */
export default class OrdinaryGlobals extends TestEnvironment {
  #stopGuard;

  constructor(config, context) {
    const { createContext } = vm;
    vm.createContext = () => createContext(vm.constants.DONT_CONTEXTIFY);
    try {
      super(config, context);
    } finally {
      vm.createContext = createContext;
    }
    if (tierOf(context.testPath) === 'unit') this.#stopGuard = guardUnitTest(context.testPath);
  }

  handleTestEvent({ name }, state) {
    const violation = name === 'run_finish' ? this.#stopGuard?.() : undefined;
    if (violation !== undefined) state.unhandledErrors.push(violation);
  }

  async teardown() {
    // A file that fails to load has no `run_finish`.
    this.#stopGuard?.();
    await super.teardown();
  }
}
