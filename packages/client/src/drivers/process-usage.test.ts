import { expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { usageOfGroup } from './process-usage.js';

test('reports memory in bytes for any page size', () => {
  const processes = createTempDirectory();
  const write = (pid: number, group: number): void => {
    mkdirSync(join(processes, `${pid}`));
    const fields = ['S', 1, group, 7, 0, -1, 0, 0, 0, 0, 0, 20, 30, 0, 0, 20, 0, 1, 0, 500, 9_000_000, 100];
    writeFileSync(join(processes, `${pid}`, 'stat'), `${pid} (a) b) ${fields.join(' ')}\n`);
    // 100 pages of 16 KiB.
    writeFileSync(join(processes, `${pid}`, 'status'), 'Name:\ta\nVmHWM:\t    1700 kB\nVmRSS:\t    1600 kB\n');
  };
  write(7, 7);
  write(8, 7);
  write(9, 7);
  write(10, 10);
  const use = { memoryBytes: 2 * 1_600 * 1_024, userMs: 400, systemMs: 600 };
  expect(usageOfGroup(7, { processes, but: 7 })).toEqual({ ...use, pids: [8, 9] });
});
