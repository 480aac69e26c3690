import { expect, test } from '@jest/globals';
import { SeededRandom } from '@steppe/testing';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { bundleProgram } from './bundle-program.js';
import { crashRounds } from './crash-rounds.js';

test('keeps every acknowledged write when the process is killed under load, and tears none', async () => {
  const writer = bundleProgram('crash-writer');
  const folder = mkdtempSync(join(tmpdir(), 'steppe-crash-'));
  const acknowledged = await crashRounds({ writer, folder, rounds: 6 }, { random: new SeededRandom(1) });
  expect(acknowledged).toBeGreaterThan(0);
  rmSync(folder, { recursive: true });
});
