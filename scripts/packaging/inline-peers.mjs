// Lets a package work without the packages of Steppe that are only its optional peers.
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';
import { COMMONJS, commonJsPath } from './commonjs.mjs';

/**
 * Replaces each published module that imports such a peer by a bundle with the part that it uses. Only the types then need
 * the peer. That part must have no state and no class that is compared, because programs may load the peer as well.
 * @param {{ directory: string, manifest: Record<string, Record<string, unknown> | undefined> }} source
 * @param {readonly string[]} modules - relative to the package
 * @param {string} target - directory of the published package
 * @returns {Promise<void>}
 */
export async function inlineOptionalPeers({ directory, manifest }, modules, target) {
  const peers = Object.keys(manifest.peerDependenciesMeta ?? {}).filter((name) => name.startsWith('@steppe/'));
  const installed = Object.keys({ ...manifest.dependencies, ...manifest.peerDependencies });
  const external = installed.filter((name) => !peers.includes(name));
  for (const module of modules) {
    const text = readFileSync(join(directory, module), 'utf8');
    if (!peers.some((name) => text.includes(`from '${name}`))) continue;
    const common = { absWorkingDir: directory, entryPoints: [module], external };
    await build({
      ...common,
      bundle: true,
      format: 'esm',
      platform: 'node',
      target: 'node20.19',
      outfile: join(target, module),
    });
    await build({ ...common, ...COMMONJS, outfile: join(target, commonJsPath(module)) });
    rmSync(join(target, `${module}.map`), { force: true });
  }
}
