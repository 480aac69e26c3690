import { afterAll, beforeAll } from '@jest/globals';
import { randomUUID } from 'node:crypto';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { readFixedHistories } from './fixed-histories.js';
import { bundle, Runner } from './mutation/runner.js';

/** Gives a test file the fixed histories, and a bundle that runs them half again as fast as the sandbox of Jest does. */
export function useSimulation(): ReturnType<typeof readFixedHistories> & { readonly runner: Runner } {
  const directory = fileURLToPath(new URL('.', import.meta.url));
  const file = join(directory, `../../.cache/mutation/test-${randomUUID()}.mjs`);
  const runner = new Runner(file);
  beforeAll(() => bundle(join(directory, 'mutation/fault-thread.ts'), file, []));
  afterAll(async () => {
    await runner.stop();
    rmSync(file, { force: true });
  });
  return { runner, ...readFixedHistories(directory) };
}
