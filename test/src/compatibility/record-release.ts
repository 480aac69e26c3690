// `node record-release.js RELEASE CHECKOUT`: adds a built checkout to test/compatibility, as the newest release.
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { EXAMPLE_DIRECTORIES } from './broken-uses.js';
import { entryReports, isPrivate } from './entry-reports.js';
import { collectSurface, type Surface } from './surface.js';

const output = fileURLToPath(new URL('../../compatibility', import.meta.url));

function readExamples(root: string): readonly (readonly [file: string, text: string])[] {
  return EXAMPLE_DIRECTORIES.flatMap((directory) =>
    readdirSync(join(root, directory))
      .filter((name) => !name.endsWith('.test.ts'))
      .map(
        (name) => [name.replace(/\.ts$/, '.example.txt'), readFileSync(join(root, directory, name), 'utf8')] as const,
      )
      .filter(([, source]) => !source.includes("from './")),
  );
}

function recordTypes(name: string, root: string): void {
  mkdirSync(join(output, name), { recursive: true });
  for (const [file, text] of [...entryReports(root), ...readExamples(root)]) {
    // An unchanged file moves to the new release, so that it is compiled once.
    for (const earlier of readdirSync(output).map((directory) => join(output, directory, file))) {
      if (existsSync(earlier) && readFileSync(earlier, 'utf8') === text) rmSync(earlier);
    }
    writeFileSync(join(output, name, file), text);
  }
}

function recordNames(added: Surface): void {
  const file = join(output, 'released.json');
  const earlier = JSON.parse(readFileSync(file, 'utf8')) as Surface;
  const union = (a: readonly string[] = [], b: readonly string[] = []): readonly string[] => [...new Set([...a, ...b])];
  const exports = Object.entries(added.exports)
    .filter(([entry]) => !isPrivate(entry))
    .map(([entry, names]) => [entry, union(earlier.exports[entry], names).toSorted()] as const);
  const all: Surface = {
    exports: { ...earlier.exports, ...Object.fromEntries(exports) },
    routes: union(earlier.routes, added.routes),
    flags: union(earlier.flags, added.flags),
    settings: union(earlier.settings, added.settings),
  };
  writeFileSync(file, `${JSON.stringify(all, undefined, 2)}\n`);
}

const [release, checkout] = process.argv.slice(2);
if (release === undefined || checkout === undefined) throw new Error('usage: record-release.js RELEASE CHECKOUT');
recordTypes(release, resolve(checkout));
recordNames(await collectSurface(resolve(checkout)));
process.exit();
