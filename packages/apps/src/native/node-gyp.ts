import type { Environment } from '@steppe/runtime/internal';
import { existsSync, realpathSync } from 'node:fs';
import { delimiter, dirname, join, resolve } from 'node:path';
import satisfies from 'semver/functions/satisfies.js';
import { listTree, readArchive, readPackage, type FetchPackage, type FileTree } from '#workstation';

/** Its node-gyp runs on every Node.js that an app can have. */
const PORTABLE_NPM = '10.9.3';

/**
 * Lists the `node_modules` of an npm, which include node-gyp. They are uploaded because nodes need not have npm.
 * @param version - the version of Node.js on the nodes
 */
export async function listNodeGyp(
  version: string,
  environment: Environment,
  fetchPackage: FetchPackage,
): Promise<FileTree> {
  const local = [dirname(process.execPath), ...(environment['PATH'] ?? '').split(delimiter)]
    .flatMap((each) => [join(each, '../lib/node_modules/npm'), join(each, 'node_modules/npm')])
    .filter((each) => existsSync(join(each, 'node_modules/node-gyp/package.json')))
    .find((each) =>
      satisfies(version, readPackage(join(each, 'node_modules/node-gyp')).manifest.engines['node'] ?? ''),
    );
  const root = local === undefined ? resolve('/npm') : realpathSync(local);
  const entries =
    local === undefined
      ? await readArchive(await fetchPackage('npm', PORTABLE_NPM), root, (name) => name.startsWith('node_modules/'))
      : listTree(join(root, 'node_modules')).entries;
  return { root, entries: entries.filter(({ type }) => type === 'file') };
}
