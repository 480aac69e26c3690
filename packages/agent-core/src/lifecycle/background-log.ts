import { fstatSync, lstatSync } from 'node:fs';
import { join } from 'node:path';

const STDOUT = 1;

/** The file to which `steppe init` or `steppe join` has redirected this agent's output, if any. */
export function findBackgroundLog(dataDir: string): string | undefined {
  const path = join(dataDir, 'agent.log');
  const file = dataDir === '' ? undefined : lstatSync(path, { throwIfNoEntry: false });
  const output = fstatSync(STDOUT);
  return file?.ino === output.ino && file.dev === output.dev ? path : undefined;
}
