// Jest compiles every module again for each test file. This keeps V8's code of the libraries and prebundled packages on disk.
import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import v8 from 'node:v8';
import vm from 'node:vm';

const DIRECTORY = join(import.meta.dirname, '../../.cache/jest/code');
const SHARED_MODULE = /[\\/](node_modules|prebundled)[\\/]/;
/** Reading a file costs more than compiling less than this. */
const MIN_SOURCE_LENGTH = 4_096;

/** @type {Map<string, { source: string, code: Buffer }>} by path */
const loaded = new Map();

/** Makes `node:vm` use the cache in this process. */
export function useCodeCache() {
  const { SourceTextModule } = vm;
  if (SourceTextModule === undefined) return;
  vm.SourceTextModule = new Proxy(SourceTextModule, {
    construct(_, [source, options]) {
      const cachedData = findCode(options.identifier, source, () => {
        const module = compileEagerly(() => new SourceTextModule(source, { identifier: options.identifier }));
        return module.createCachedData();
      });
      return new SourceTextModule(source, { ...options, cachedData });
    },
  });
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

/** @returns {Buffer | undefined} the code of a module, if it is worth keeping */
function findCode(path, source, create) {
  if (source.length < MIN_SOURCE_LENGTH || !SHARED_MODULE.test(path)) return undefined;
  if (loaded.get(path)?.source === source) return loaded.get(path).code;
  // V8 does not connect saved code with the function that serves its `import()`.
  if (/\bimport\(/.test(source)) return undefined;
  // The tag stands for V8's version and flags. The path appears in stack traces.
  const file = join(
    DIRECTORY,
    createHash('sha1').update(`${v8.cachedDataVersionTag()} ${path}`).update(source).digest('hex'),
  );
  let code;
  try {
    code = readFileSync(file);
  } catch {
    code = create();
    mkdirSync(DIRECTORY, { recursive: true });
    const unfinished = `${file}.${crypto.randomUUID()}`;
    writeFileSync(unfinished, code);
    renameSync(unfinished, file);
  }
  loaded.set(path, { source, code });
  return code;
}
