// @needs registry
import { expect, test } from '@jest/globals';
import { skipUnless } from '@steppe/testing';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../workspace/workspace-dirs.js';
import { Guest } from './guest.js';
import { installTarballs, WITHIN_MS } from './steppe-guest.js';

skipUnless(test, process.env['STEPPE_TEST_GUEST'] === '1', 'STEPPE_TEST_GUEST is not set')(
  'an agent in a container with its own cgroup namespace limits, protects and cleans up its tasks',
  async () => {
    const guest = new Guest(installTarballs);
    try {
      await guest.boot();
      const output = await guest.run(readFileSync(join(root, 'test/src/guest/container-limits.sh'), 'utf8'));
      expect(output.split('\n').filter((line) => /^(ok|FAIL) /.test(line))).toEqual([
        'ok node is ready',
        'ok processes are moved',
        'ok their cgroup shows the limit',
        'ok exec task is OOM-killed',
        'ok task has made cgroups',
        'ok memory.low is summed up',
        'ok nested cgroups are removed',
        'ok memory.low is released',
      ]);
    } finally {
      await guest.delete();
    }
  },
  3 * WITHIN_MS,
);
