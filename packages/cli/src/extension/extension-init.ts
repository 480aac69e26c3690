import { BUILD } from '@steppe/agent';
import type { FlagTable } from '@steppe/values';
import { fileProblem } from '@steppe/values/internal';
import { existsSync, lstatSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { defineCommand } from '../shared/command.js';
import { projectFiles, tarballNames, TARBALLS } from './project-files.js';

const FLAGS = {
  tarballs: {
    kind: 'string',
    usage: `directory from which to copy Steppe’s packages, as "npm run pack" writes it; default ./${TARBALLS}, if it has them`,
  },
} as const satisfies FlagTable;

type File = readonly [path: string, content: string | Uint8Array];

export const extensionInit = defineCommand({
  flags: FLAGS,
  takes: '[<directory>]',
  help: 'Writes a TypeScript project with an extension and its Jest test, by default into the current directory. Writes nothing if one of its files exists.',
  run: ({ flags, args: [directory = '.'], io }) => {
    const version = BUILD.steppeVersion;
    const name = extensionName(directory);
    const files = Object.entries(projectFiles({ name, version })).map(
      ([file, text]): File => [join(directory, file), text],
    );
    const taken = files.map(([path]) => path).filter(isTaken);
    if (taken.length > 0) throw new Error(`Nothing was written, because these files exist: ${taken.join(', ')}`);

    const target = join(directory, TARBALLS);
    const source = flags.tarballs ?? TARBALLS;
    const needed = tarballNames(version).filter((file) => !isTaken(join(target, file)));
    const missing = needed.find((file) => !existsSync(join(source, file)));
    if (missing !== undefined && flags.tarballs !== undefined) {
      throw new Error(`${join(source, missing)} does not exist: run "npm run pack" in a checkout of Steppe ${version}`);
    }
    const copies = missing === undefined ? needed : [];
    const tarballs = copies.map((file): File => [join(target, file), readFileSync(join(source, file))]);
    for (const file of [...files, ...tarballs]) writeNew(file);

    const packing = `Steppe's packages are not on npm. Run "npm run pack" in a checkout of Steppe ${version}, and copy its directory "${TARBALLS}" into the project.\n`;
    io.writeOut(`Extension "${name}" written to ${resolve(directory)}

${missing === undefined ? '' : packing}Run in the project:

  npm install
  npm test
  npm run build

Load it with this block in the configuration of each agent:

  extension "${name}" {
    module = ${JSON.stringify(resolve(directory))}
  }
`);
    return Promise.resolve(0);
  },
});

/** A name that suits a package, a block and a path. */
function extensionName(directory: string): string {
  const words = basename(resolve(directory))
    .toLowerCase()
    .match(/[a-z\d]+/g);
  return words?.join('-').slice(0, 64) ?? 'extension';
}

/** A link counts even if its target does not exist. */
function isTaken(path: string): boolean {
  try {
    return lstatSync(path, { throwIfNoEntry: false }) !== undefined;
  } catch (error) {
    throw cannotWrite(path, error);
  }
}

function writeNew([path, content]: File): void {
  try {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, content, { flag: 'wx' });
  } catch (error) {
    throw cannotWrite(path, error);
  }
}

const cannotWrite = (path: string, cause: unknown): Error =>
  new Error(`Error creating ${path}: ${fileProblem(path, cause)}`, { cause });
