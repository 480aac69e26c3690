// `node record-release.js VERSION`: records what the user docs of this built checkout show.
import { readFileSync, writeFileSync } from 'node:fs';
import { extname, join } from 'node:path';
import { RUNNABLE_EXAMPLES } from '../docs/readme-examples.js';
import { root } from '../workspace/workspace-dirs.js';
import { findDocumentedExports } from './documented-exports.js';
import { RECORDS, type Example, type ReleaseRecord } from './release-record.js';
import { collectSurface } from './surface.js';
import { EXAMPLE_FILES, USER_PAGES } from './user-docs.js';

const [version] = process.argv.slice(2);
if (version === undefined) throw new Error('usage: record-release.js VERSION');

const files = EXAMPLE_FILES.filter((name) => !name.includes('.test.')).map(
  (name): Example => ({ name, language: extname(name).slice(1), text: readFileSync(join(root, name), 'utf8') }),
);
const samples = USER_PAGES.flatMap(({ path, samples: all }) =>
  all.flatMap(({ language, text }, at): readonly Example[] => {
    const isProgram = language === 'ts' && /^import [^]*?'@steppe\//.test(text);
    const output = RUNNABLE_EXAMPLES.find(({ program }) => program.trim() === text)?.output;
    const example = { name: `${path}#${at + 1}`, language, text, ...(output !== undefined && { output }) };
    return isProgram || language === 'hcl' ? [example] : [];
  }),
);
const surface = await collectSurface(root);
const record: ReleaseRecord = {
  ...surface,
  exports: findDocumentedExports(surface.exports),
  examples: [...files, ...samples],
};
writeFileSync(join(RECORDS, `${version}.json`), `${JSON.stringify(record, undefined, 2)}\n`);
// The agent that has listed the routes keeps the process alive.
process.exit();
