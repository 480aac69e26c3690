// `npm run compare:release -- COMMIT PROGRAM...`: shows how each program differs between a release and this checkout.
import { spawnSync } from 'node:child_process';
import { statSync } from 'node:fs';
import { buildRelease } from '../upgrade/releases.js';
import { root } from '../workspace/workspace-dirs.js';
import { compareProgram } from './compare-program.js';

function fail(message: string): never {
  process.stderr.write(`${message}\n`);
  process.exit(2);
}

const [release = '', ...files] = process.argv.slice(2);
if (files.length === 0) fail('Usage: npm run compare:release -- COMMIT PROGRAM...');
for (const file of files)
  if (statSync(file, { throwIfNoEntry: false })?.isFile() !== true) fail(`${file} is not a file.`);
// A branch moves, so the build is kept under the name of its commit.
const args = ['rev-parse', '--verify', '--quiet', '--end-of-options', `${release}^{commit}`];
const commit = spawnSync('git', args, { cwd: root, encoding: 'utf8' }).stdout.slice(0, 8);
if (commit === '') fail(`The history of this repository has no commit ${release}.`);

const before = { name: release, checkout: buildRelease(commit) };
for (const file of files) {
  const { isSame, text } = compareProgram(file, before, { name: 'this checkout', checkout: root });
  process.stdout.write(`${file}: ${isSame ? 'the same' : 'different'}\n${text}\n`);
  if (!isSame) process.exitCode = 1;
}
