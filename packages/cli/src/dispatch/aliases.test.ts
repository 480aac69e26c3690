import { expect, test } from '@jest/globals';
import { runInMemory } from '../testing/scripted-agent.js';
import { ALIASES } from './command-table.js';

test.each([...ALIASES])('%s is short for %s', async (shortName, name) => {
  const short = await runInMemory([shortName, '-help']);
  expect(short).toEqual(await runInMemory([...name.split(' '), '-help']));
  expect(short.out).toMatch(new RegExp(`^Usage: steppe ${name} .*\nAlias: steppe ${shortName}\n\n`));
});
