import { expect, test } from '@jest/globals';
import { Program } from '@steppe/testing';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { Surface } from './surface.js';

const root = fileURLToPath(new URL('../../../', import.meta.url));
/** The names of all releases. A replaced name stays as an alias. */
const released = JSON.parse(
  readFileSync(new URL('../../compatibility/released.json', import.meta.url), 'utf8'),
) as Surface;

test('every released name still exists', async () => {
  const program = new Program(fileURLToPath(new URL('../../dist/compatibility/print-surface.js', import.meta.url)), [
    root,
  ]);
  expect(await program.exit).toBe(0);
  const now = JSON.parse(program.stdout) as Surface;
  const missingIn = (before: readonly string[], after: readonly string[] = []): readonly string[] =>
    before.filter((name) => !after.includes(name));
  expect({
    exports: Object.entries(released.exports).flatMap(([entry, names]) =>
      missingIn(names, now.exports[entry]).map((name) => `${entry} ${name}`),
    ),
    routes: missingIn(released.routes, now.routes),
    flags: missingIn(released.flags, now.flags),
    settings: missingIn(released.settings, now.settings),
  }).toEqual({ exports: [], routes: [], flags: [], settings: [] });
});
