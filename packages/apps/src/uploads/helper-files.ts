import type { ApiClient } from '@steppe/api';
import { programFile } from '@steppe/runtime';
import { realpathSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { listTree, readPackage, relativeName, type FileTree } from '#workstation';
import { sendProgram } from '../built-in/program-files.js';
import type { ShippedHelper } from '../jobs/batch-jobs.js';
import { findPackage, readInstallation } from '../project/packages.js';
import { commonDirectory, listDependencies } from '../project/release.js';

/** The program in `helper`, which runs beside an app. */
interface Helper extends FileTree {
  /** Its entry point, relative to the root. */
  readonly module: string;
}

export function listHelper(): Helper {
  const file = realpathSync(programFile({ packageName: '@steppe/apps', name: 'app-helper', from: import.meta.url }));
  const directory = dirname(file);
  const only = (path: string): FileTree => listTree(dirname(path), (each) => each !== path);
  if (file.endsWith('.mjs')) return { ...only(file), module: relativeName(directory, file) };
  // Outside of a bundle, it has several modules and a dependency.
  const own = readPackage(join(directory, '../..'));
  const project = { ...own, manifest: { ...own.manifest, dependencies: {}, peerDependencies: {} } };
  const installation = readInstallation(project, [findPackage('mrmime', own.directory) ?? 'mrmime']);
  const common = commonDirectory(own.directory, [
    ...installation.installed.map((each) => each.directory),
    ...installation.links.keys(),
  ]);
  // Node.js finds the dependency only in a directory of that name.
  const root = basename(common) === 'node_modules' ? dirname(common) : common;
  const trees = [only(join(own.directory, 'package.json')), listTree(directory), listDependencies(root, installation)];
  return { root, entries: trees.flatMap(({ entries }) => entries), module: relativeName(root, file) };
}

/** Uploads the helper, unless the region has it. */
export const sendHelper = (client: ApiClient): Promise<ShippedHelper> => sendProgram(client, listHelper(), 'helper');
