// Jest's global set-up outside of turbo. It bundles the packages that have changed, as the task `jest:bundle` would.
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isUpToDate, ROOT } from './bundle-stamps.mjs';
import { workspaceDirectories } from './tiers.mjs';

export default function refreshBundles() {
  const packages = workspaceDirectories(ROOT)
    .map((directory) => join(ROOT, directory))
    .filter((directory) => JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8')).scripts?.['jest:bundle']);
  const stale = [ROOT, ...packages].filter((directory) => !isUpToDate(directory));
  if (stale.length === 0) return;
  // esbuild runs in another process, because the guard of unit tests would blame a test for the end of its service.
  // A package with errors is left without a bundle, so only the tests that import it fail.
  spawnSync(process.execPath, [join(import.meta.dirname, 'prebundle.mjs'), ...stale], { stdio: ['ignore', 2, 2] });
}
