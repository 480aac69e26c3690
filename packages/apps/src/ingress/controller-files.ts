import { programFile } from '@steppe/runtime';
import { realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { listTree, readPackage, relativeName, type FileTree } from '#workstation';
import { findPackage, readInstallation } from '../project/packages.js';
import { commonDirectory, listDependencies } from '../project/release.js';

/** The program of the controller, and its entry point relative to the root. @throws an `Error` if a bundle lacks it */
export function listController(): FileTree & { readonly module: string } {
  const file = realpathSync(
    programFile({ packageName: '@steppe/apps', name: 'ingress-controller', from: import.meta.url }),
  );
  if (file.endsWith('.mjs'))
    return { ...listTree(dirname(file), (each) => each !== file), module: relativeName(dirname(file), file) };
  // Outside of a bundle, it needs this package and those that it depends on.
  const own = readPackage(join(file, '../../../..'));
  // In a checkout, the API client has a link to the part of the runtime that its tarball includes.
  const runtime = findPackage(
    '@steppe/runtime',
    realpathSync(findPackage('@steppe/api', own.directory) ?? own.directory),
  );
  const installation = readInstallation(own, runtime === undefined ? [] : [runtime]);
  const installed = [...installation.local, ...installation.installed];
  const root = dirname(
    commonDirectory(file, [...installed.map((each) => each.directory), ...installation.links.keys()]),
  );
  const { entries } = listDependencies(root, { ...installation, installed });
  const isNeeded = ({ type, path }: FileTree['entries'][number]): boolean =>
    type !== 'file' || /\.(?:[cm]?js|json)$/.test(path);
  return { root, entries: entries.filter(isNeeded), module: relativeName(root, file) };
}
