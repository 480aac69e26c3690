/**
 * Loads a CommonJS library on first use, even if the library requires Node.js modules from within a bundle of ES
 * modules. Such a bundle has no `require`, so esbuild looks for a global one. The global exists only during the load,
 * in which none of the program's own code runs.
 */
export function lazyLibrary<Library extends object>(load: () => Library): () => Library {
  let library: Library | undefined;
  return () => (library ??= 'require' in globalThis ? load() : loadWithRequire(load));
}

function loadWithRequire<Library>(load: () => Library): Library {
  const value = (name: string): unknown => process.getBuiltinModule(name);
  Reflect.defineProperty(globalThis, 'require', { value, configurable: true });
  try {
    return load();
  } finally {
    Reflect.deleteProperty(globalThis, 'require');
  }
}
