// Installs each package that programs use alone from its tarballs, and measures what that costs on disk and in an import.
import { createTempDirectory, removeDirectory } from '@steppe/testing';
import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { table } from './statistics.js';

const PACKAGES = ['acl', 'domain', 'gossip', 'log-stream', 'profiling', 'scheduler'];
const ROOT = fileURLToPath(new URL('../..', import.meta.url));

const output = (cwd: string, command: string, ...args: readonly string[]): string =>
  execFileSync(command, args, { cwd, encoding: 'utf8', stdio: ['ignore', 'pipe', 'inherit'] });

/** A package and the packages of Steppe that it needs. */
function withDependencies(name: string): readonly string[] {
  const manifest = readFileSync(join(ROOT, 'packages', name, 'package.json'), 'utf8');
  const { dependencies = {} } = JSON.parse(manifest) as { readonly dependencies?: object };
  const ours = Object.keys(dependencies).flatMap((each) => /^@steppe\/(.*)/.exec(each)?.[1] ?? []);
  return [name, ...ours.flatMap(withDependencies)];
}

function measure(name: string, directory: string): readonly string[] {
  const project = join(directory, name);
  mkdirSync(project);
  writeFileSync(join(project, 'package.json'), '{}');
  const needed = new Set(withDependencies(name));
  const tarballs = readdirSync(join(directory, 'tarballs'))
    .filter((file) => needed.has(/^steppe-(.*?)-\d.*\.tgz$/.exec(file)?.[1] ?? ''))
    .map((file) => `../tarballs/${file}`);
  output(project, 'npm', 'install', '--ignore-scripts', '--no-audit', '--no-fund', ...tarballs);
  const lockFile = JSON.parse(readFileSync(join(project, 'package-lock.json'), 'utf8')) as {
    readonly packages: object;
  };
  const bytes = readdirSync(join(project, 'node_modules'), { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .reduce((sum, entry) => sum + statSync(join(entry.parentPath, entry.name)).size, 0);
  const loaded = output(project, process.execPath, join(ROOT, 'scripts/loaded-files.mjs'), `@steppe/${name}`);
  return [
    `\`${name}\``,
    // The lock file also lists the project itself.
    `${Object.keys(lockFile.packages).length - 1}`,
    `${(bytes / 1e6).toFixed(1)} MB`,
    `${loaded.trim().split('\n').length}`,
  ];
}

export function run(): string {
  const directory = createTempDirectory();
  try {
    output(ROOT, process.execPath, 'scripts/packaging/main.mjs', 'pack', join(directory, 'tarballs'));
    const rows = PACKAGES.map((name) => measure(name, directory));
    return table(['package', 'installed packages', 'size', 'files loaded by an import'], rows);
  } finally {
    removeDirectory(directory);
  }
}
