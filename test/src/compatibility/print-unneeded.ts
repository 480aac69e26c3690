// `node print-unneeded.js`: prints the public exports that no docs show, and that the types of those they show do not refer to.
import { isAbsolute } from 'node:path';
import { root } from '../workspace/workspace-dirs.js';
import { keyOf } from './api-report.js';
import { DeclarationGraph, type Origin } from './declaration-graph.js';
import { findDocumentedExports } from './documented-exports.js';
import { readRecords } from './release-record.js';
import { exportsOf, readEntries } from './surface.js';

const entries = readEntries(root);
const graph = new DeclarationGraph(entries);
const exports = exportsOf(root);
const documented = findDocumentedExports(exports);
const originOf = (entry: string, name: string): Origin | undefined => graph.exported(entries.get(entry) ?? '', name);

function referencesOf({ module, name }: Origin): readonly (Origin | undefined)[] {
  const file = graph.file(module);
  const text = file.declarations.flatMap((each) => (each.name === name ? file.slice(each.node.span) : [])).join('\n');
  return Array.from(text.matchAll(/import\(["']([^"']+)["']\)\.(\w+)|[\w$]+/g), ([word, from, imported = '']) =>
    from === undefined ? graph.local(module, word) : graph.imported(module, from, imported),
  );
}

const needed = new Map<string, Origin>();
function need(origin: Origin | undefined): void {
  if (origin !== undefined && !needed.has(keyOf(origin))) needed.set(keyOf(origin), origin);
}
// A name counts for every entry that has it, because `@steppe/agent` and the apps offer their own forms of some.
const shown = new Set(
  [documented, ...readRecords().map(([, record]) => record.exports)].flatMap((each) => Object.values(each).flat()),
);
const all = Object.keys(documented).flatMap((entry) => (exports[entry] ?? []).map((name) => ({ entry, name })));
for (const { entry, name } of all) if (shown.has(name)) need(originOf(entry, name));
for (const origin of needed.values()) if (isAbsolute(origin.module)) referencesOf(origin).forEach(need);

for (const { entry, name } of all) {
  const origin = originOf(entry, name);
  const isNeeded = shown.has(name) || (origin !== undefined && needed.has(keyOf(origin)));
  if (!isNeeded)
    process.stdout.write(`${entry} ${name}
`);
}
