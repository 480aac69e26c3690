// Keeps V8's code cache for large modules, because Jest compiles all modules again for every test file.
import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { cachedDataVersionTag } from 'node:v8';
import vm from 'node:vm';

const { SourceTextModule, compileFunction } = vm;
/** Reading the code cache of a smaller module takes as long as compiling it. */
const LARGE = 10_000;
/** A code cache is valid for one version of V8 and one set of flags. */
const directory = fileURLToPath(new URL(`../.cache/compiled/${cachedDataVersionTag()}`, import.meta.url));
/** The code of each file that this process has loaded, and its code cache if it can have one. */
const loaded = new Map();

vm.SourceTextModule = new Proxy(SourceTextModule, {
  construct(_, [code, options]) {
    const { data, keep } = codeCache(options.identifier, code);
    if (data !== undefined) {
      try {
        return new SourceTextModule(code, { ...options, cachedData: data });
      } catch (error) {
        // A test has changed V8's flags.
        if (error.code !== 'ERR_VM_MODULE_CACHED_DATA_REJECTED') throw error;
      }
    }
    const module = new SourceTextModule(code, options);
    keep?.(module.createCachedData());
    return module;
  },
});

vm.compileFunction = (code, parameters, options) => {
  const { data, keep } = codeCache(options.filename, code);
  const compiled = compileFunction(code, parameters, {
    ...options,
    cachedData: data,
    produceCachedData: keep !== undefined,
  });
  keep?.(compiled.cachedData);
  return compiled;
};

/** The code cache of a file, or a function that stores it if there is none yet. */
function codeCache(name, code) {
  if (code.length < LARGE) return {};
  const last = loaded.get(name);
  if (last?.code === code) return last;
  const known = { code };
  loaded.set(name, known);
  if (hasDynamicImport(code)) return known;
  const file = join(directory, createHash('sha1').update(code).digest('hex'));
  try {
    known.data = readFileSync(file);
    return known;
  } catch (error) {
    if (error.code !== 'ENOENT') throw error;
  }
  const keep = (data) => {
    known.data = data;
    mkdirSync(directory, { recursive: true });
    const unfinished = `${file}.${process.pid}`;
    writeFileSync(unfinished, data);
    renameSync(unfinished, file);
  };
  return { keep };
}

/** Whether code calls `import()`, which fails in modules restored from a code cache. Comments may mention it. */
function hasDynamicImport(code) {
  return [...code.matchAll(/^(.*)\bimport\(/gm)].some(([, before]) => !/^\s*\*|\/\*(?!.*\*\/)/.test(before));
}
