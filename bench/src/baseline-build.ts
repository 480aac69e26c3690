import { buildRelease, LAST_RELEASE } from '@steppe/test/releases';
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';

export interface BaselineBuild {
  readonly commit: string;
  readonly checkout: string;
  /** Path of its `steppe` program. */
  readonly main: string;
}

/** The checkout that `STEPPE_BENCH_BASELINE` names, or else the last release, which is built on first use. */
export function prepareBaseline(): BaselineBuild {
  const chosen = process.env['STEPPE_BENCH_BASELINE'];
  const checkout = resolve(chosen ?? buildRelease(LAST_RELEASE));
  const main = resolve(checkout, 'apps/server/dist/bundle/main.mjs');
  if (!existsSync(main)) throw new Error(`the baseline is not built: ${main} is missing`);
  if (chosen === undefined) return { commit: LAST_RELEASE, checkout, main };
  const { stdout } = spawnSync('git', ['rev-parse', '--short', 'HEAD'], { cwd: chosen, encoding: 'utf8' });
  return { commit: stdout.trim() || 'unknown', checkout, main };
}
