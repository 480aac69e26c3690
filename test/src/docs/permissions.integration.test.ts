import { expect, test } from '@jest/globals';
import { readFileSync, writeFileSync } from 'node:fs';
import { startDevAgent } from '../kit/test-agent.js';
import { permissionTable } from './permissions.js';

const FILE = new URL('../../../docs/reference/permissions.md', import.meta.url);

/** `UPDATE_DOCS=1` writes the table instead of comparing it. */
test('docs/reference/permissions.md has the permissions that the routes require', async () => {
  const started = await startDevAgent();
  await started.stop();
  const documented = readFileSync(FILE, 'utf8');
  const table = permissionTable(started.agent.routes);
  if (process.env['UPDATE_DOCS'] === '1') {
    writeFileSync(
      FILE,
      documented.replace(/\| Method \| Path \|[^]*?\n(?=\n|$)/, () => `${table.trimEnd()}\n`),
    );
  } else {
    expect(documented).toContain(table);
  }
});
