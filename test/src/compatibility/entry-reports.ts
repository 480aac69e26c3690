import { isAbsolute } from 'node:path';
import { ApiReport, keyOf, type PublicName } from './api-report.js';
import { DeclarationGraph, type Origin } from './declaration-graph.js';
import { exportsOf, readEntries } from './surface.js';

const FACADE = '@steppe/extension';

/** The declarations of each public entry of a built checkout, by the name of their report. */
export function entryReports(root: string): ReadonlyMap<string, string> {
  const entries = readEntries(root);
  const graph = new DeclarationGraph(entries);
  const exports = Object.entries(exportsOf(root)).flatMap(([entry, names]) =>
    names.flatMap((name): readonly (PublicName & { origin: Origin })[] => {
      const origin = graph.exported(entries.get(entry) ?? '', name);
      return origin !== undefined && isAbsolute(origin.module) ? [{ entry, name, origin }] : [];
    }),
  );
  // The report of a library must not name its types through the re-exports for extensions.
  const preferred = exports.toSorted((a, b) => Number(a.entry === FACADE) - Number(b.entry === FACADE));
  const publicNames = new Map(preferred.toReversed().map((each) => [keyOf(each.origin), each]));
  const largeTypes = new Set<string>();
  const reports = new Map<string, string>();
  for (const entry of entries.keys()) {
    const report = new ApiReport(graph, publicNames, largeTypes);
    const statements = exports
      .filter((each) => each.entry === entry)
      .flatMap(({ name, origin }) => {
        const alone = new ApiReport(graph, publicNames);
        const form = JSON.stringify([alone.copy(origin, name), alone.preamble]);
        // Types computed from the generated table of routes cannot be compared with a copy. The examples use them.
        if (form.includes('interface _Paths')) return [];
        return report.copy(origin, name).map((statement) => `export declare ${statement}`);
      });
    if (statements.length === 0) continue;
    const file = `${entry.replace('@steppe/', '').replaceAll('/', '.')}.api.txt`;
    reports.set(file, `${[...report.preamble, ...statements].join('\n')}\n`);
  }
  return reports;
}
