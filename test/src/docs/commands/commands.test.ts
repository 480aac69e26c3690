import { expect, test } from '@jest/globals';
import { readFileSync, writeFileSync } from 'node:fs';
import { connectionOf } from '../../../../packages/cli/src/shared/command.js';
import { CONNECTION_VARIABLES } from './connection-variables.js';
import { commandsPage } from './page.js';

const FILE = new URL('../../../../docs/reference/commands.md', import.meta.url);

/** `UPDATE_DOCS=1` writes the page before it compares it. */
test('docs/reference/commands.md is up to date', async () => {
  const page = await commandsPage();
  if (process.env['UPDATE_DOCS'] === '1') writeFileSync(FILE, page);
  expect(readFileSync(FILE, 'utf8')).toBe(page);
});

const OF_CONNECTIONS = Object.entries(CONNECTION_VARIABLES).filter(([, name]) => /^NOMAD_(?!CLI_)/.test(name));

test.each(OF_CONNECTIONS)('-%s falls back to %s', (flag, variable) => {
  const flags = { [flag]: flag === 'tls-skip-verify' ? true : 'true' };
  const ofFlag = connectionOf({ flags, io: { environment: {} } });
  const ofVariable = connectionOf({ flags: {}, io: { environment: { [variable]: 'true' } } });
  expect({ ...ofVariable, environment: {} }).toEqual(ofFlag);
});
