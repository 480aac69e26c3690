import { writeNodeMirror } from '@steppe/testing';
import { execFileSync } from 'node:child_process';
import { cpSync, readdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { version } from '../workspace/version.js';
import { root } from '../workspace/workspace-dirs.js';

/** It has the length of the real one, so that the positions in the bundle stay valid. */
export const NEXT_VERSION = version.replace(/^\d/, '9');

/** A mirror whose only release is this Node.js. */
export const mirrorOfOwnNode = (): string =>
  writeNodeMirror([
    { version: process.versions.node, lts: 'Own', files: { 'bin/node': readFileSync(process.execPath) } },
  ]);

/** A mirror whose only release is another Node.js, with the libraries that a build of conda-forge has beside it. */
export function mirrorOfNode(program: string): string {
  const node = realpathSync(program);
  const files: Record<string, Uint8Array> = { 'bin/node': readFileSync(node) };
  const libraries = execFileSync('ldd', [node], { encoding: 'utf8' }).matchAll(/(\S+) => (\S+\/bin\/\.\.\/lib\/\S+)/g);
  for (const [, name, path = ''] of libraries) files[`lib/${name}`] = readFileSync(path);
  const release = execFileSync(node, ['-p', 'process.versions.node'], { encoding: 'utf8' }).trim();
  return writeNodeMirror([{ version: release, lts: 'Other', files }]);
}

/** Installs `steppe` as on a Mac, without LMDB for Linux. @returns the program */
export function copySteppe(directory: string, as: string = version): string {
  const bundle = join(directory, 'bundle');
  cpSync(join(root, 'apps/server/package.json'), join(directory, 'package.json'));
  cpSync(join(root, 'apps/server/dist/bundle'), bundle, { recursive: true, filter: (path) => !path.endsWith('.map') });
  for (const name of readdirSync(bundle).filter((each) => /\.(?:mjs|pack)$/.test(each))) {
    const text = readFileSync(join(bundle, name), 'latin1').replaceAll(`"${version}"`, `"${as}"`);
    // The compiled code has the real version.
    writeFileSync(join(bundle, name), text.replace('COMPILED[build] ?? ', ''), 'latin1');
  }
  return join(bundle, 'main.mjs');
}
