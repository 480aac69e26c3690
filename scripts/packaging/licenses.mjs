import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';

/** Writes the licences of all libraries that a bundle contains, which most of them demand. */
export function writeLicenses(metafiles, file) {
  const directories = new Set();
  for (const input of metafiles.flatMap(({ inputs }) => Object.keys(inputs))) {
    if (input.includes('node_modules/')) directories.add(packageDir(resolve(input)));
  }
  const texts = new Map();
  for (const directory of directories) {
    const { name, version, license } = JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8'));
    const found = readdirSync(directory).find((entry) => /^licen[cs]e/i.test(entry));
    const text = found === undefined ? `License: ${license}` : readFileSync(join(directory, found), 'utf8').trim();
    texts.set(`${name} ${version}`, text);
  }
  const sections = [...texts].toSorted(([a], [b]) => (a < b ? -1 : 1)).map(([title, text]) => `${title}\n\n${text}\n`);
  writeFileSync(file, `Libraries in these files, with their licenses.\n\n${sections.join(`\n${'-'.repeat(80)}\n\n`)}`);
}

/** The directory of the package that contains a file. Directories inside packages may have a manifest without a name. */
function packageDir(file) {
  let directory = dirname(file);
  while (!existsSync(join(directory, 'package.json')) || !/node_modules[\\/](@[^\\/]+[\\/])?[^\\/]+$/.test(directory)) {
    directory = dirname(directory);
  }
  return directory;
}
