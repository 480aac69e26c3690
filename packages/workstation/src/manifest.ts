// This module reads a package on disk, and finds the package manager that has installed it.
import { decodeValue, lenient, tryDecodeJson } from '@steppe/domain/decoding/internal';
import { parseJsonFile } from '@steppe/domain/internal';
import { decodeText } from '@steppe/values';
import { fileProblem } from '@steppe/values/internal';
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import * as v from 'valibot';
import { workstationError } from './errors.js';

const STRINGS = lenient.map(lenient.text);
const MANIFEST = v.object({
  name: lenient.text,
  version: lenient.text,
  engines: STRINGS,
  packageManager: lenient.text,
  workspaces: v.optional(v.unknown()),
  type: lenient.text,
  main: lenient.text,
  bin: lenient.optional(v.union([v.string(), STRINGS])),
  scripts: STRINGS,
  dependencies: STRINGS,
  devDependencies: STRINGS,
  optionalDependencies: STRINGS,
  peerDependencies: STRINGS,
  os: lenient.list(v.string()),
  cpu: lenient.list(v.string()),
  libc: lenient.list(v.string()),
  gypfile: v.optional(v.unknown()),
  steppe: v.optional(v.unknown()),
});

export interface Package {
  /** The real path of the package's directory. */
  readonly directory: string;
  readonly manifest: v.InferOutput<typeof MANIFEST>;
}

export function readPackage(directory: string): Package {
  const file = join(directory, 'package.json');
  try {
    const manifest = decodeValue(MANIFEST, parseJsonFile(decodeText(readFileSync(file))));
    return { directory: realpathSync(directory), manifest };
  } catch (error) {
    throw workstationError('APP_PROJECT_INVALID', `Error reading ${file}: ${fileProblem(file, error)}`, {
      cause: error,
    });
  }
}

export const decodeManifest = (bytes: Buffer): Package['manifest'] | undefined =>
  tryDecodeJson(MANIFEST, bytes.toString().trimStart());

/** Lists a directory and its parents, innermost first. */
export const ancestorsOf = (directory: string): readonly string[] =>
  dirname(directory) === directory ? [directory] : [directory, ...ancestorsOf(dirname(directory))];

const LOCKFILES: Readonly<Record<string, string>> = {
  'pnpm-lock.yaml': 'pnpm',
  'npm-shrinkwrap.json': 'npm',
  'package-lock.json': 'npm',
  'yarn.lock': 'yarn',
  'bun.lock': 'bun',
  'bun.lockb': 'bun',
};

/** Returns the package manager of the nearest lockfile, or npm if there is none. */
export const findPackageManager = (project: Package): string =>
  LOCKFILES[basename(findLockfile(project) ?? '')] ?? 'npm';

export function findLockfile({ directory, manifest }: Package): string | undefined {
  for (const each of ancestorsOf(directory)) {
    const found = Object.entries(LOCKFILES).filter(([name]) => existsSync(join(each, name)));
    const [file] = found.find(([, name]) => manifest.packageManager.startsWith(`${name}@`)) ?? found[0] ?? [];
    if (file !== undefined) return join(each, file);
  }
  return undefined;
}

export function isWorkspaceRoot(directory: string): boolean {
  try {
    return (
      readPackage(directory).manifest.workspaces !== undefined || existsSync(join(directory, 'pnpm-workspace.yaml'))
    );
  } catch {
    // A directory above the project may have no package.json, or an invalid one.
    return false;
  }
}
