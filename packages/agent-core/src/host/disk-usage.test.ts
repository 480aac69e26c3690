import { expect, test } from '@jest/globals';
import { readDiskUsage } from './disk-usage.js';

test('reports the root file system in whole mebibytes, with no more used than its size', async () => {
  const root = (await readDiskUsage())['/'];
  expect(Number.isInteger(root?.DiskMB)).toBe(true);
  expect(root?.DiskMB).toBeGreaterThan(0);
  expect(root?.UsedMB).toBeLessThanOrEqual(root?.DiskMB ?? 0);
});
