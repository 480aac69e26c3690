import { createTempDirectory } from '@steppe/testing';
import { mkdirSync, readdirSync, realpathSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../workspace/workspace-dirs.js';

/** Creates a directory whose programs can import the packages of a built checkout, and the libraries of a typical host. */
export function createProgramDirectory(checkout: string): string {
  const directory = createTempDirectory();
  mkdirSync(join(directory, 'node_modules/@steppe'), { recursive: true });
  const link = (target: string, name: string): void =>
    symlinkSync(realpathSync(target), join(directory, 'node_modules', name));
  for (const parent of ['packages', 'apps'])
    for (const name of readdirSync(join(checkout, parent))) link(join(checkout, parent, name), `@steppe/${name}`);
  for (const name of ['express', 'inversify']) link(join(checkout, 'docs/extending/node_modules', name), name);
  for (const name of ['express4', 'ws']) link(join(root, 'test/node_modules', name), name);
  return directory;
}
