import type { Program } from '@steppe/testing';
import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { bundlePath, runProgram, type App } from '../kit/programs.js';
import { root } from '../workspace/workspace-dirs.js';

/**
 * Commits whose data must still open. `c4a3c6ba` also stands for `13c77fe1`, which has the same code. `9ace4ac8` stands
 * for `0067fc2d`, and `cd07a2eb` for `b0eafc21`, which add only fixes.
 */
export const RELEASES = [
  'ae360ac',
  '4eda344e',
  '8ca84cc7',
  '4397b76a',
  'c4a3c6ba',
  '9ace4ac8',
  '0cb9f4b0',
  'cd07a2eb',
] as const;
export type Release = (typeof RELEASES)[number];
export const LAST_RELEASE: Release = 'cd07a2eb';

export const isSince = (release: Release, first: Release): boolean =>
  RELEASES.indexOf(release) >= RELEASES.indexOf(first);

/** Releases that have `init` and `join`. */
export const SECURE_RELEASES: readonly Release[] = RELEASES.filter((release) => isSince(release, '8ca84cc7'));

/** Releases that have `steppe app` and `steppe ingress`. */
export const APP_RELEASES: readonly Release[] = RELEASES.filter((release) => isSince(release, 'c4a3c6ba'));

/** Releases that have `steppe machine`, and record which namespace has pulled an image. */
export const MACHINE_RELEASES: readonly Release[] = RELEASES.filter((release) => isSince(release, '9ace4ac8'));

/** Releases that have `steppe machine remove`. */
export const REMOVING_RELEASES: readonly Release[] = RELEASES.filter((release) => isSince(release, '0cb9f4b0'));

/** The oldest and the newest, so that the usual run does not grow with each release; all with `STEPPE_TEST_ALL_RELEASES=1`. */
export const replayed = <T>(byRelease: readonly T[]): readonly T[] =>
  byRelease.filter(
    (_, at) => process.env['STEPPE_TEST_ALL_RELEASES'] === '1' || at === 0 || at === byRelease.length - 1,
  );

/** Removes the variables with which this checkout would affect another. */
export const RELEASE_ENVIRONMENT = Object.fromEntries(
  Object.keys(process.env)
    .filter((name) => /^(NOMAD|STEPPE|CONSUL|VAULT|TURBO)_|^NODE_OPTIONS$/.test(name))
    .map((name) => [name, undefined]),
);

const BUILD_ONCE = `[ ! -e "$2.built" ] || exit 0
rm -rf "$2"
mkdir "$2"
git archive "$1" | tar -x -C "$2"
(cd "$2" && npm run build)
touch "$2.built"`;

/** Builds a release from the history of this repository, once. Needs the package registry. @returns its checkout */
export function buildRelease(release: string): string {
  // Outside of the repository, whose workspace the tools would otherwise find.
  const cache = process.env['STEPPE_TEST_RELEASES'] ?? join(homedir(), '.cache', 'steppe', 'releases');
  const checkout = join(cache, release);
  mkdirSync(cache, { recursive: true });
  // Test files that start together would otherwise delete each other's build.
  execFileSync(
    'flock',
    ['--close', `${checkout}.lock`, 'bash', '-euo', 'pipefail', '-c', BUILD_ONCE, 'build', release, checkout],
    {
      cwd: root,
      env: { ...process.env, ...RELEASE_ENVIRONMENT },
      maxBuffer: 2 ** 30,
    },
  );
  return checkout;
}

/** Runs `steppe` or `steppe-worker` of a built checkout. */
export const startProgram = (
  checkout: string,
  app: App,
  args: readonly string[],
  environment: Readonly<Record<string, string>> = {},
): Program =>
  runProgram(bundlePath(app, checkout), args, {
    environment: { ...RELEASE_ENVIRONMENT, ...environment },
  });
