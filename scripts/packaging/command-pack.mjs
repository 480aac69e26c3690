// Translates the chunks that commands use to function bodies in one file, from which `launcher.mjs` runs them. An import is
// loaded when one of its names is first used, so a command pays neither for the ES module loader nor for code that it does not run.
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { transform } from 'esbuild';

/**
 * Writes `commands.pack` and the launcher `main.mjs` beside a bundle.
 * @param outputs - what esbuild knows about the bundle's files
 * @param entry - the file among them that exports what the launcher calls
 * @param banner - the text with which they define `require`
 */
export async function writeCommandPack({ outputs, entry, banner }) {
  const files = new Set([entry]);
  for (const file of files) for (const { path, external } of outputs[file].imports) if (!external) files.add(path);
  const ids = new Map(Array.from(files, (file, id) => [`./${basename(file)}`, id]));
  const bodies = await Promise.all(
    Array.from(files, (file) => toFunctionBody(readFileSync(file, 'utf8').replace(banner, ''), ids)),
  );
  const positions = [0, 0];
  for (const body of bodies) {
    positions.push(positions.at(-2) + Buffer.byteLength(body), positions.at(-1) + body.split('\n').length - 1);
  }
  writeFileSync(join(dirname(entry), 'commands.pack'), bodies.join(''));
  const launcher = readFileSync(new URL('launcher.mjs', import.meta.url), 'utf8');
  const filled = launcher.replace('POSITIONS = []', `POSITIONS = [${positions.join(',')}]`);
  writeFileSync(join(dirname(entry), 'main.mjs'), filled, { mode: 0o755 });
  // The cache is optional, so a build without loopback goes on. It must not use the builder's connection or flags.
  const trainer = fileURLToPath(new URL('code-cache.mjs', import.meta.url));
  const home = resolve(dirname(entry));
  spawnSync(process.execPath, [trainer, join(home, 'main.mjs')], { env: { HOME: home }, stdio: 'ignore' });
}

/** The patterns match esbuild's output, in which each import has a line of its own. */
async function toFunctionBody(chunk, ids) {
  const { code } = await transform(withPlainExports(chunk), {
    format: 'cjs',
    supported: { 'dynamic-import': false },
    define: { 'import.meta.url': '$pack.url' },
    logOverride: { 'empty-import-meta': 'error' },
  });
  const linked = code
    // Imports without names are dropped: esbuild adds them only to keep the order in which chunks run.
    .replaceAll(/^(?:var import_\w+ = )?require\("([^"]+)"\);$/gm, (line, name) =>
      line.replace(/require\(.*/, `/* @__PURE__ */ $pack.defer(${JSON.stringify(ids.get(name) ?? name)});`),
    )
    .replaceAll(/__toESM\d*\(require\("([^"]+)"\)\)/g, (call, name) =>
      ids.has(name) ? `$pack.load(${ids.get(name)})` : call,
    );
  const [unlinked] = /require\("\.\/[\w.-]+\.mjs"\)/.exec(linked) ?? [];
  if (unlinked !== undefined) throw new Error(`The pack of commands cannot link ${unlinked}.`);
  const compact = await transform(linked, { minifyWhitespace: true, treeShaking: true, lineLimit: 120 });
  return `"use strict";const module={exports:{}};${compact.code}return module.exports;\n`;
}

/** esbuild's own translation of exports would add helpers to each chunk that take longer to run than most chunks. */
function withPlainExports(chunk) {
  return chunk.replace(/\bexport\s*\{([\w$,\s]+)\};(?=\n\/[/*])/, (_statement, list) => {
    const names = list.split(',').map((each) => each.trim().split(/\s+/));
    return `module.exports={${names.map((words) => `get ${words.at(-1)}(){return ${words[0]}}`).join(',')}};`;
  });
}
