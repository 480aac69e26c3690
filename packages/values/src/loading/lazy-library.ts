/**
 * Loads a CommonJS library on first use, also if it requires modules of Node.js from a bundle of ES modules. Such a bundle has
 * no `require`, and esbuild then looks for a global one. That exists only during the load, in which no code of the program runs.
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
