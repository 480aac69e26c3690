// Packs all published packages of the built repository into a directory, or publishes the tarballs of that directory:
// `main.mjs pack DIRECTORY [--apps] [--merged]`, `main.mjs release DIRECTORY [FLAGS OF npm publish]`.
import { relative, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { pack, packedIn } from './pack.mjs';
import { release } from './release.mjs';
import { isMerged } from './workspace.mjs';

const [task, target, ...flags] = process.argv.slice(2);
const directory = resolve(target);
const isWanted = (candidate) =>
  flags.length === 0 ||
  (candidate.isApp ? flags.includes('--apps') : flags.includes('--merged') && isMerged(candidate));
try {
  if (task === 'release') release(packedIn(directory), flags);
  else {
    for (const { file, size, unpackedSize } of await pack(
      fileURLToPath(new URL('../..', import.meta.url)),
      directory,
      isWanted,
    )) {
      process.stdout.write(`${relative('', file)}  ${kilobytes(size)}, ${kilobytes(unpackedSize)} installed\n`);
    }
  }
} catch (error) {
  process.stderr.write(`${error.message}\n`);
  process.exitCode = 1;
}

function kilobytes(bytes) {
  return `${Math.ceil(bytes / 1_000)} kB`;
}
