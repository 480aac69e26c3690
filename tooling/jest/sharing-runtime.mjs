// Jest's module loader, except that the files of a package share the loaded product code and libraries. Loading those again, and
// running them before V8 has optimized them, would cost more than most tests. Test files and their fixtures still load anew.
import { AsyncLocalStorage } from 'node:async_hooks';
import { createRequire } from 'node:module';
import { pathToFileURL } from 'node:url';

const { default: Runtime } = createRequire(import.meta.url)('jest-runtime');

/** These modules have state that belongs to one test file. */
const UNSHARED = ['../../test/src/', './'].map((path) => new URL(path, import.meta.url).href);
const FRAMEWORK = /[\\/]jest-circus[\\/]build[\\/]/;

/** @type {WeakMap<object, SharingRuntime>} by environment, which `environment.mjs` reuses */
const runtimes = new WeakMap();

/** The framework creates a storage for each file, and each one that stays enabled slows down all promises. */
const storages = new Set();
AsyncLocalStorage.prototype.run = new Proxy(Reflect.get(AsyncLocalStorage.prototype, 'run'), {
  apply(run, storage, args) {
    storages.add(storage);
    return run.apply(storage, args);
  },
});

export default class SharingRuntime extends Runtime {
  constructor(config, environment, resolver, transformer, cacheFS, coverage, testPath, globalConfig) {
    const earlier = runtimes.get(environment);
    if (earlier !== undefined) return earlier.#reuseFor(testPath);
    super(config, environment, resolver, transformer, cacheFS, coverage, testPath, globalConfig);
    runtimes.set(environment, this);
  }

  teardown() {
    this.restoreAllMocks();
    for (const storage of storages) storage.disable();
    storages.clear();
    const { esModuleRegistry, internalModuleRegistry } = this.registries;
    // A mutation run repeats the same test file.
    const prefixes = ['@jest/globals/', pathToFileURL(this._testPath).href, ...UNSHARED];
    for (const key of esModuleRegistry.keys()) {
      if (prefixes.some((prefix) => key.startsWith(prefix))) esModuleRegistry.delete(key);
    }
    for (const key of internalModuleRegistry.keys()) if (FRAMEWORK.test(key)) internalModuleRegistry.delete(key);
  }

  #reuseFor(testPath) {
    this._testPath = testPath;
    this.testState.state = 'loading';
    return this;
  }
}
