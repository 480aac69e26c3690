import { expect, test } from '@jest/globals';
import { programOnPath, skipUnless } from '@steppe/testing';
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { root } from '../workspace/workspace-dirs.js';

const withPromtool = skipUnless(test, programOnPath('promtool') !== undefined, 'promtool is not installed');
const COMMANDS = [
  'check rules --lint-fatal alerts.yml',
  'test rules alerts-test.yml',
  'check config --syntax-only prometheus.yml',
];

for (const command of COMMANDS) {
  withPromtool(`promtool ${command}`, () => {
    const cwd = join(root, 'examples/prometheus');
    const { status, stderr } = spawnSync('promtool', command.split(' '), { cwd, encoding: 'utf8' });
    expect({ status, stderr }).toEqual({ status: 0, stderr: '' });
  });
}
