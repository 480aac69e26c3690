// Writes tarballs of the published packages and apps.
import { spawnSync } from 'node:child_process';
import { copyFileSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join, posix } from 'node:path';
import { stageApp, stagePackage } from './stage.mjs';
import { publishedPackages, readJson } from './workspace.mjs';

/** Lists the tarballs of a directory in the order in which they can be published. */
const LIST = 'packages.json';

/** The tarballs that `pack` has written to a directory. */
export function packedIn(directory) {
  return readJson(join(directory, LIST)).map((entry) => ({ ...entry, file: join(directory, entry.filename) }));
}

/**
 * Packs everything that is published. Expects that it is built.
 * @param output - directory for the tarballs; those of the last time are deleted
 * @param {(candidate: { isApp: boolean, directory: string }) => boolean} isWanted
 */
export async function pack(root, output, isWanted) {
  const packages = publishedPackages(root).filter(isWanted);
  const { version: released } = readJson(join(root, 'package.json'));
  const staging = join(root, '.cache/pack');
  rmSync(staging, { recursive: true, force: true });
  const directories = await Promise.all(
    packages.map(async (candidate) => {
      const target = join(staging, basename(candidate.directory));
      mkdirSync(target, { recursive: true });
      const changes = await (candidate.isApp ? stageApp(candidate, target) : stagePackage(candidate, target));
      const manifest = publishedManifest(candidate.manifest, changes, released);
      writeFileSync(join(target, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`);
      const readme = readFileSync(join(candidate.directory, 'README.md'), 'utf8');
      const directory = `${candidate.isApp ? 'apps' : 'packages'}/${basename(candidate.directory)}`;
      writeFileSync(join(target, 'README.md'), publishedReadme(readme, directory));
      copyFileSync(join(root, 'LICENSE'), join(target, 'LICENSE'));
      return target;
    }),
  );
  mkdirSync(output, { recursive: true });
  if (existsSync(join(output, LIST))) for (const { file } of packedIn(output)) rmSync(file, { force: true });
  const { status, stdout, stderr } = spawnSync(
    'npm',
    ['pack', '--json', '--ignore-scripts', `--pack-destination=${output}`, ...directories],
    { encoding: 'utf8', shell: process.platform === 'win32', maxBuffer: 64 * 1024 * 1024 },
  );
  if (status !== 0) throw new Error(`npm pack failed:\n${stderr}`);
  rmSync(staging, { recursive: true, force: true });
  // npm 12 prints an object, and earlier versions a list.
  const list = Object.values(JSON.parse(stdout)).map(({ name, version, filename, size, unpackedSize }) => ({
    name,
    version,
    filename,
    size,
    unpackedSize,
  }));
  writeFileSync(join(output, LIST), `${JSON.stringify(list, null, 2)}\n`);
  return packedIn(output);
}

/** Fields that only matter in the repository. */
const OURS = new Set(['private', 'scripts', 'devDependencies', 'files', 'jest']);

/**
 * The manifest of a package as its users install it.
 * @param changes - fields that differ in the published package
 * @param version - shared by all packages, so it also replaces `workspace:*`
 */
function publishedManifest(manifest, changes, version) {
  const kept = Object.fromEntries(Object.entries(manifest).filter(([field]) => !OURS.has(field)));
  const published = { name: manifest.name, version, ...kept, ...withoutExports(changes.exports), ...changes };
  for (const field of ['dependencies', 'peerDependencies']) {
    if (published[field] === undefined) continue;
    published[field] = Object.fromEntries(
      Object.entries(published[field]).map(([name, range]) => [name, range === 'workspace:*' ? version : range]),
    );
  }
  return published;
}

/** Tells tools that do not know `exports` where the entries are: old versions of TypeScript and of bundlers. */
function withoutExports(exports) {
  const entries = Object.entries(exports).filter(([, entry]) => typeof entry === 'object');
  // A package with only internal entries has no main one.
  const main = exports['.']?.require;
  const others = entries.filter(([name]) => name !== '.');
  return {
    ...(main && { main: main.default, types: main.types }),
    ...(others.length > 0 && {
      typesVersions: { '*': Object.fromEntries(others.map(([name, { require }]) => [name.slice(2), [require.types]])) },
    }),
  };
}

/**
 * The README of a package as its users install it. A tarball has none of the files that relative links point to, so each
 * link becomes its text and the path in the repository.
 * @param directory - directory of the package in the repository, such as `packages/acl`
 */
function publishedReadme(text, directory) {
  return text.replaceAll(/^```[^]*?^```|\[([^\]]+)\]\((?!https?:|#)([^)\s]+)\)/gm, (match, label, target) =>
    target === undefined ? match : `${label} (\`${posix.join(directory, target)}\` in the repository)`,
  );
}
