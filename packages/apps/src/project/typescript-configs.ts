import { readTextFile } from '@steppe/values/internal';
import { readdirSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { isFile } from './node-command.js';
import { findPackage } from './packages.js';

/** Loaders that read `tsconfig.json` while the app runs. */
export const TYPESCRIPT_LOADERS: readonly string[] = ['tsx', 'ts-node', 'tsconfig-paths'];

/** The files and packages that the TypeScript configurations in these directories extend. */
export function findExtended(directories: readonly string[]): {
  readonly paths: readonly string[];
  readonly packages: readonly string[];
} {
  const own = directories.flatMap((directory) =>
    readdirSync(directory)
      .filter((name) => /^tsconfig[\w.-]{0,40}\.json$/.test(name))
      .map((name) => join(directory, name)),
  );
  const files = new Set(own.filter(isFile));
  const packages: string[] = [];
  for (const file of files) {
    // These files have comments, so they are not JSON.
    const names = /"extends"\s{0,20}:\s{0,20}("[^"]{1,500}"|\[[^\]]{1,2000}\])/.exec(readTextFile(file))?.[1] ?? '';
    for (const name of names.split('"').filter((_, at) => at % 2 === 1)) {
      const path = resolve(dirname(file), name);
      const found = name.startsWith('.') ? [path, `${path}.json`].find(isFile) : undefined;
      if (found !== undefined) files.add(found);
      else packages.push(findPackage(name.split('/', name.startsWith('@') ? 2 : 1).join('/'), dirname(file)) ?? '');
    }
  }
  return { paths: [...files].filter((file) => !own.includes(file)), packages: packages.filter((path) => path !== '') };
}
