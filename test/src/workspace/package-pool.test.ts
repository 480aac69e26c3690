import { expect, test } from '@jest/globals';
import { join } from 'node:path';
import { root } from './workspace-dirs.js';

const { runByPackage } = (await import(join(root, 'tooling/jest/package-pool.mjs'))) as {
  runByPackage: (files: readonly string[], options: object) => Promise<void>;
};

/** All files take equally long, and their first letter is their package. @returns the files of each of two workers */
async function distribute(files: string): Promise<readonly string[]> {
  const workers: string[][] = [[], []];
  await runByPackage(files.split(' '), {
    workers,
    packageOf: (file: string) => file[0],
    run: async (file: string, worker: string[]) => void worker.push(file),
  });
  return workers.map((worker) => worker.join(' '));
}

test('each package stays in one worker', async () => {
  expect(await distribute('a1 a2 b1 c1 b2 d1 d2 c2')).toEqual(['a1 a2 c1 c2', 'b1 b2 d1 d2']);
});

test('a worker helps with the package of another one when nothing else is left', async () => {
  expect(await distribute('a1 a2 a3 a4 a5 b1')).toEqual(['a1 a2 a4', 'b1 a3 a5']);
});
