import { programFile } from '@steppe/runtime';
import { realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { readInstallation, readPackage } from '../project/packages.js';
import { commonDirectory, listDependencies } from '../project/release.js';
import { listTree, relativeName, type FileTree } from '../uploads/file-tree.js';

/** The program of the controller, and its entry point relative to the root. @throws an `Error` if a bundle lacks it */
export function listController(): FileTree & { readonly module: string } {
  const file = realpathSync(
    programFile({ packageName: '@steppe/apps', name: 'ingress-controller', from: import.meta.url }),
  );
  if (file.endsWith('.mjs'))
    return { ...listTree(dirname(file), (each) => each !== file), module: relativeName(dirname(file), file) };
  // Outside of a bundle, it needs this package and those that it depends on.
  const installation = readInstallation(readPackage(join(file, '../../../..')));
  const installed = [...installation.local, ...installation.installed];
  const root = dirname(
    commonDirectory(file, [...installed.map((each) => each.directory), ...installation.links.keys()]),
  );
  const { entries } = listDependencies(root, { ...installation, installed });
  const isNeeded = ({ type, path }: FileTree['entries'][number]): boolean =>
    type !== 'file' || /\.(?:[cm]?js|json)$/.test(path);
  return { root, entries: entries.filter(isNeeded), module: relativeName(root, file) };
}
