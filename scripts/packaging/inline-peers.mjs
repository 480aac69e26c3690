// Lets a package work without the packages of Steppe that are only its optional peers.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';

/**
 * Bundles each module that imports such a peer with the part that it uses. Only the types then need the peer. That part must
 * have no state and no class that is compared, because programs may load the peer as well.
 * @param {{ directory: string, manifest: Record<string, Record<string, unknown> | undefined> }} source
 * @param {readonly string[]} modules - relative to the package
 * @returns {Promise<Map<string, string>>} the text to publish in place of each, by its absolute path
 */
export async function inlineOptionalPeers({ directory, manifest }, modules) {
  const peers = Object.keys(manifest.peerDependenciesMeta ?? {}).filter((name) => name.startsWith('@steppe/'));
  const installed = Object.keys({ ...manifest.dependencies, ...manifest.peerDependencies });
  const external = installed.filter((name) => !peers.includes(name));
  const inlined = new Map();
  for (const file of peers.length === 0 ? [] : modules.map((module) => join(directory, module))) {
    const text = readFileSync(file, 'utf8');
    if (!peers.some((name) => text.includes(`from '${name}`))) continue;
    const apart = {
      name: 'own modules stay apart',
      setup: ({ onResolve }) =>
        onResolve({ filter: /^\./ }, ({ path, importer }) =>
          importer === file ? { path, external: true } : undefined,
        ),
    };
    const { outputFiles } = await build({
      absWorkingDir: directory,
      entryPoints: [file],
      external,
      plugins: [apart],
      bundle: true,
      write: false,
      format: 'esm',
      platform: 'node',
      target: 'node20.19',
    });
    inlined.set(file, outputFiles[0].text);
  }
  return inlined;
}
