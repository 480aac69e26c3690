// `node record-release.js RELEASE=CHECKOUT...`, newest first: rewrites test/compatibility from built checkouts.
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { isAbsolute, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ApiReport, keyOf } from './api-report.js';
import type { PublicName } from './api-report.js';
import { DeclarationGraph } from './declaration-graph.js';
import type { Origin } from './declaration-graph.js';
import { entriesOf, exportsOf } from './surface.js';

const output = fileURLToPath(new URL('../../compatibility', import.meta.url));
/** What a newer release has in the same form is checked only there. */
const recorded = new Set<string>();

for (const argument of process.argv.slice(2)) {
  const [release = '', checkout = ''] = argument.split('=');
  rmSync(join(output, release), { recursive: true, force: true });
  mkdirSync(join(output, release), { recursive: true });
  recordReports(join(output, release), resolve(checkout));
  recordExamples(join(output, release), resolve(checkout));
}

function recordExamples(directory: string, root: string): void {
  for (const examples of ['docs/extending/src', 'docs/alone/src'].map((path) => join(root, path))) {
    for (const file of readdirSync(examples).filter((name) => !name.endsWith('.test.ts'))) {
      const source = readFileSync(join(examples, file), 'utf8');
      if (recorded.has(source) || source.includes("from './")) continue;
      recorded.add(source);
      writeFileSync(join(directory, file.replace(/\.ts$/, '.example.txt')), source);
    }
  }
}

function recordReports(directory: string, root: string): void {
  const entries = entriesOf(root);
  const graph = new DeclarationGraph(entries);
  const exports = Object.entries(exportsOf(root)).flatMap(([entry, names]) =>
    names.flatMap((name): readonly (PublicName & { origin: Origin })[] => {
      const origin = graph.exported(entries.get(entry) ?? '', name);
      return origin !== undefined && isAbsolute(origin.module) ? [{ entry, name, origin }] : [];
    }),
  );
  const publicNames = new Map(exports.toReversed().map((each) => [keyOf(each.origin), each]));
  const largeTypes = new Set<string>();
  for (const entry of entries.keys()) {
    if (entry === '@steppe/testing') continue; // not published
    const report = new ApiReport(graph, publicNames, largeTypes);
    const statements = exports
      .filter((each) => each.entry === entry)
      .flatMap(({ name, origin }) => {
        const alone = new ApiReport(graph, publicNames);
        const form = JSON.stringify([entry, alone.copy(origin, name), alone.preamble]);
        // Types computed from the generated table of routes cannot be compared with a copy. The examples use them.
        if (recorded.has(form) || form.includes('interface _Paths')) return [];
        recorded.add(form);
        return report.copy(origin, name).map((statement) => `export declare ${statement}`);
      });
    if (statements.length === 0) continue;
    const file = `${entry.replace('@steppe/', '').replaceAll('/', '.')}.api.txt`;
    writeFileSync(join(directory, file), `${[...report.preamble, ...statements].join('\n')}\n`);
  }
}
