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
for (const shown of [documented, ...readRecords().map(([, record]) => record.exports)])
  for (const [entry, names] of Object.entries(shown))
    if (entries.has(entry)) for (const name of names) need(originOf(entry, name));
for (const origin of needed.values()) if (isAbsolute(origin.module)) referencesOf(origin).forEach(need);

for (const entry of Object.keys(documented))
  for (const name of exports[entry] ?? []) {
    const origin = originOf(entry, name);
    if (origin === undefined || !needed.has(keyOf(origin))) process.stdout.write(`${entry} ${name}\n`);
  }
