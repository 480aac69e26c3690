import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';

/** The libraries that people install alone, and their dependencies. None of them finds a file by the path of its module. */
export const MERGED = ['acl', 'domain', 'gossip', 'hcl', 'log-stream', 'profiling', 'runtime', 'scheduler', 'values'];

/** @param {{ directory: string }} candidate */
export const isMerged = ({ directory }) => MERGED.includes(basename(directory));

export const readJson = (file) => JSON.parse(readFileSync(file, 'utf8'));

/**
 * The texts of a package's source files, without its tests.
 * @param {string} directory
 */
export const readSources = (directory) =>
  readdirSync(join(directory, 'src'), { recursive: true })
    .filter((file) => /(?<!\.(test|prop|sim))\.ts$/.test(file))
    .map((file) => readFileSync(join(directory, 'src', file), 'utf8'));

/** The packages and apps that are published; each comes after those that it depends on. */
export function publishedPackages(root) {
  const found = new Map();
  for (const parent of ['packages', 'apps']) {
    for (const name of readdirSync(join(root, parent))) {
      const directory = join(root, parent, name);
      const manifest = readJson(join(directory, 'package.json'));
      if (manifest.private !== true) found.set(manifest.name, { directory, manifest, isApp: parent === 'apps' });
    }
  }
  const ordered = new Set();
  const add = (name) => {
    const candidate = found.get(name);
    if (candidate === undefined || ordered.has(candidate)) return;
    for (const dependency of Object.keys(candidate.manifest.dependencies ?? {})) add(dependency);
    ordered.add(candidate);
  };
  for (const name of found.keys()) add(name);
  return [...ordered];
}
