// Writes tarballs of the published packages and apps.
import { spawnSync } from 'node:child_process';
import { copyFileSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { publishedManifest } from './manifest.mjs';
import { publishedReadme } from './readme.mjs';
import { stageApp } from './stage-app.mjs';
import { stagePackage } from './stage-package.mjs';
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
 */
export async function pack(root, output) {
  const packages = publishedPackages(root);
  const { version: released } = readJson(join(root, 'package.json'));
  const staging = join(root, '.cache/pack');
  rmSync(staging, { recursive: true, force: true });
  const directories = await Promise.all(
    packages.map(async (candidate) => {
      const target = join(staging, basename(candidate.folder));
      mkdirSync(target, { recursive: true });
      const changes = await (candidate.isApp ? stageApp(candidate, target) : stagePackage(candidate, target));
      const manifest = publishedManifest(candidate.manifest, changes, released);
      writeFileSync(join(target, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`);
      const readme = readFileSync(join(candidate.folder, 'README.md'), 'utf8');
      const directory = `${candidate.isApp ? 'apps' : 'packages'}/${basename(candidate.folder)}`;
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
  const list = JSON.parse(stdout).map(({ name, version, filename, size, unpackedSize }) => ({
    name,
    version,
    filename,
    size,
    unpackedSize,
  }));
  writeFileSync(join(output, LIST), `${JSON.stringify(list, null, 2)}\n`);
  return packedIn(output);
}
