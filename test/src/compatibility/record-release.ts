// `node record-release.js RELEASE=CHECKOUT...`, newest first: rewrites test/compatibility from built checkouts.
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { entryReports } from './entry-reports.js';

const output = fileURLToPath(new URL('../../compatibility', import.meta.url));
/** What a newer release has in the same form is checked only there. */
const recorded = new Set<string>();

for (const argument of process.argv.slice(2)) {
  const [release = '', checkout = ''] = argument.split('=');
  rmSync(join(output, release), { recursive: true, force: true });
  mkdirSync(join(output, release), { recursive: true });
  for (const [file, text] of entryReports(resolve(checkout), recorded))
    writeFileSync(join(output, release, file), text);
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
