import { expect } from '@jest/globals';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../workspace/workspace-dirs.js';

/**
 * Fails with the difference and the remedy unless a file of the repository has its generated text.
 * @param text - `undefined` if the file must not exist
 */
export function expectGenerated(path: string, text: string | undefined): void {
  const file = join(root, path);
  try {
    expect(existsSync(file) ? readFileSync(file, 'utf8') : undefined).toBe(text);
  } catch (error) {
    throw new Error(`${path} is out of date: run \`npm run generate\`.`, { cause: error });
  }
}
