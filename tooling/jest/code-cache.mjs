// Jest compiles every module again for each test file, and Node.js 20 for each agent. This keeps V8's code of modules on disk.
import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import v8 from 'node:v8';
import vm from 'node:vm';

const DIRECTORY = join(import.meta.dirname, '../../.cache/jest/code');
const SHARED_MODULE = /[\\/](node_modules|prebundled)[\\/]/;
/** Reading a file costs more than compiling less than this. */
const MIN_SOURCE_LENGTH = 4_096;

/** Makes `node:vm` use the cache in this process, for libraries and prebundled packages. */
export function useCodeCache() {
  const { SourceTextModule } = vm;
  if (SourceTextModule === undefined) return;
  vm.SourceTextModule = new Proxy(SourceTextModule, {
    construct(_, [source, options]) {
      const { identifier } = options;
      // V8 does not connect saved code with the function that serves its `import()`.
      const cachedData =
        SHARED_MODULE.test(identifier) && !/\bimport\(/.test(source)
          ? findCode(identifier, source, () => new SourceTextModule(source, { identifier }))
          : undefined;
      return new SourceTextModule(source, { ...options, cachedData });
    },
  });
}

/**
 * @param {string} path
 * @param {string} source
 * @param {() => { createCachedData(): Buffer }} compile
 * @returns {Buffer | undefined} the code of a module, if it is worth keeping
 */
export function findCode(path, source, compile) {
  if (source.length < MIN_SOURCE_LENGTH) return undefined;
  // The tag stands for V8's version and flags. The path appears in stack traces.
  const tag = v8.cachedDataVersionTag();
  const file = join(DIRECTORY, createHash('sha1').update(`${tag} ${path}`).update(source).digest('hex'));
  try {
    return readFileSync(file);
  } catch {
    const code = compileEagerly(compile).createCachedData();
    // All threads of a process share the flags.
    if (v8.cachedDataVersionTag() !== tag) return undefined;
    mkdirSync(DIRECTORY, { recursive: true });
    const unfinished = `${file}.${crypto.randomUUID()}`;
    writeFileSync(unfinished, code);
    renameSync(unfinished, file);
    return code;
  }
}

/** V8 compiles a function at its first call, which is too late to save the code of a module. */
function compileEagerly(compile) {
  v8.setFlagsFromString('--no-lazy');
  try {
    return compile();
  } finally {
    v8.setFlagsFromString('--lazy');
  }
}
