// What `scripts/mutate.mjs` hands to Jest and its workers.
import { readFileSync } from 'node:fs';

/**
 * Paths are relative to the root, except `resultsFile`. `tests` has the test files of each mutated file, nearest first.
 * @type {{ instrumented: Record<string, string>, mutants: { id: string, file: string }[], tests: Record<string, string[]>, workers: number, resultsFile: string }}
 */
export const plan = JSON.parse(readFileSync(process.env.STEPPE_TEST_MUTATIONS, 'utf8'));
