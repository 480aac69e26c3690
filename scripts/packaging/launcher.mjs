#!/usr/bin/env node
// The `steppe` program. It runs built-in commands from the pack that `command-pack.mjs` writes, and all else from ES modules.
// It has no static imports, because importing a module of Node.js also loads all that this module would load on demand.

/** The first byte and the first line of each chunk in the pack, and those of its end. Filled in by the build. */
const POSITIONS = [];
/** By build of Node.js and by chunk: where the pack has its compiled code. Filled in by `code-cache.mjs`. */
const COMPILED = {};

// Node.js 21 to 22.2 lacks this function.
const commands = process.argv[2] === 'agent' || process.getBuiltinModule === undefined ? undefined : openPack();
if (commands === undefined || commands.needsExtensions()) await import('./program.mjs');
else process.exit(await commands.runCommand());

/** @returns the exports of the first chunk */
function openPack() {
  const { openSync, readSync, statSync } = process.getBuiltinModule('node:fs');
  const { Script } = process.getBuiltinModule('node:vm');
  const filename = `${import.meta.dirname}/commands.pack`;
  // The file stays open, so that a running command still finds its code after an upgrade has replaced it.
  const file = openSync(filename);
  const chunks = new Map();
  // The permission model of Node.js may forbid a look at its executable.
  const executable = process.permission ? undefined : statSync(process.execPath, { throwIfNoEntry: false });
  // V8 compares its version and flags, but would crash on the code of another build with the same version.
  const build = `${process.version} ${process.arch} ${executable?.size}`;
  const compiled = COMPILED[build] ?? {};
  const require = (name) =>
    process.getBuiltinModule(name) ?? process.getBuiltinModule('node:module').createRequire(import.meta.url)(name);

  /** @param id - the number of a chunk, or the name of another module */
  function load(id) {
    if (typeof id === 'string') return require(id);
    if (!chunks.has(id)) {
      const [start, lineOffset, end] = POSITIONS.slice(2 * id, 2 * id + 3);
      const source = `(function(require,$pack){${read(start, end).toString()}})`;
      const script = new Script(source, { filename, lineOffset, cachedData: compiled[id] && read(...compiled[id]) });
      globalThis[Symbol.for('steppe.onChunk')]?.({ id, script, build, load });
      const run = script.runInThisContext();
      chunks.set(id, run(require, { load, defer, url: import.meta.url }));
    }
    return chunks.get(id);
  }

  function read(start, end) {
    const bytes = Buffer.allocUnsafe(end - start);
    if (readSync(file, bytes, 0, bytes.length, start) === bytes.length) return bytes;
    throw new Error(`${filename} is incomplete: install Steppe again`);
  }

  /** Loads a module when one of its exports is first read. Later reads do not pass through the proxy. */
  function defer(id) {
    const exports = Object.create(new Proxy({}, { get: (_, name) => Object.setPrototypeOf(exports, load(id))[name] }));
    return exports;
  }

  return load(0);
}
