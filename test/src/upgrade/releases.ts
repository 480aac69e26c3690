import { Program } from '@steppe/testing';
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { root } from '../workspace/workspace-dirs.js';

/** Commits whose data must still open. */
export const RELEASES = ['ae360ac', '4eda344e', '8ca84cc7'] as const;
export type Release = (typeof RELEASES)[number];
export const LAST_RELEASE: Release = '8ca84cc7';
/** Releases that have `init` and `join`. */
export const SECURE_RELEASES: readonly Release[] = RELEASES.slice(2);

const CLEAN = Object.fromEntries(
  Object.keys(process.env)
    .filter((name) => /^(NOMAD|STEPPE|CONSUL|VAULT|TURBO)_|^NODE_OPTIONS$/.test(name))
    .map((name) => [name, undefined]),
);

/** Builds a release from the history of this repository, once. Needs the package registry. @returns its checkout */
export function buildRelease(release: Release): string {
  // Outside of the repository, whose workspace the tools would otherwise find.
  const cache = process.env['STEPPE_TEST_RELEASES'] ?? join(homedir(), '.cache', 'steppe', 'releases');
  const checkout = join(cache, release);
  const done = `${checkout}.built`;
  if (existsSync(done)) return checkout;
  rmSync(checkout, { recursive: true, force: true });
  mkdirSync(checkout, { recursive: true });
  const sources = execFileSync('git', ['archive', release], { cwd: root, maxBuffer: 2 ** 30 });
  execFileSync('tar', ['-x', '-C', checkout], { input: sources });
  execFileSync('npm', ['run', 'build'], { cwd: checkout, env: { ...process.env, ...CLEAN }, maxBuffer: 2 ** 30 });
  writeFileSync(done, '');
  return checkout;
}

/** Runs `steppe` or `steppe-worker` of a built checkout. */
export const programOf = (
  checkout: string,
  app: 'server' | 'worker',
  args: readonly string[],
  environment: Readonly<Record<string, string>> = {},
): Program =>
  new Program(join(checkout, 'apps', app, 'dist', 'bundle', 'main.mjs'), args, {
    environment: { ...CLEAN, ...environment },
  });
