import { readFileSync } from 'node:fs';
import { isAbsolute, join } from 'node:path';
import { root as checkout, workspaceDirs } from '../workspace/workspace-dirs.js';
import { ApiReport, keyOf, type PublicName } from './api-report.js';
import { DeclarationGraph, type Origin } from './declaration-graph.js';
import { readEntries, exportsOf } from './surface.js';

interface Manifest {
  readonly name: string;
  readonly private?: boolean;
}

const FACADE = '@steppe/extension';

const PRIVATE_PACKAGES = workspaceDirs
  .map((directory) => JSON.parse(readFileSync(join(checkout, directory, 'package.json'), 'utf8')) as Manifest)
  .filter((manifest) => manifest.private === true)
  .map(({ name }) => name);

/** Whether users cannot import an entry, or should not. */
export const isPrivate = (entry: string): boolean =>
  entry.endsWith('/internal') || PRIVATE_PACKAGES.includes(entry.split('/', 2).join('/'));

/** The declarations of each public entry of a built checkout, by the name of their report. */
export function entryReports(root: string): ReadonlyMap<string, string> {
  const entries = readEntries(root);
  const graph = new DeclarationGraph(entries);
  const exports = Object.entries(exportsOf(root))
    .filter(([entry]) => !isPrivate(entry))
    .flatMap(([entry, names]) =>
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
