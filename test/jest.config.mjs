import { fileURLToPath } from 'node:url';
import preset from '../jest.preset.mjs';
import { CONCURRENCY } from '../scripts/test-tiers.mjs';

// The end-to-end suites start processes and servers of their own.
export default {
  ...preset,
  maxWorkers: CONCURRENCY[process.env.STEPPE_TEST_TIER]?.workers ?? 1,
  setupFiles: [fileURLToPath(new URL('src/openapi/check-responses.ts', import.meta.url))],
  testSequencer: fileURLToPath(new URL('sequencer.mjs', import.meta.url)),
};
