import { apiDocument } from '@steppe/agent-core/internal';
import { createServerAgent } from '@steppe/server';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { typescriptTypes } from '../openapi/typescript-types.js';
import { withEndpointTables } from './agent-api-tables.js';
import { commandsPage } from './commands/page.js';
import { configurationPage } from './configuration/page.js';
import { differencesPage, type Differences } from './differences.js';
import { jobTypes } from './job-types.js';
import { withMissingTables } from './missing.js';
import { withPermissionTable } from './permissions.js';

/** For each file that is derived from the product's sources, a function that returns its text. */
export function generatedFiles(root: string): Readonly<Record<string, (path: string) => string | Promise<string>>> {
  // Composing an agent is enough to learn its routes.
  const { routes } = createServerAgent({ dev: true, settings: { logLevel: 'off' } });
  const read = (path: string): string => readFileSync(join(root, path), 'utf8');
  const format = (path: string, input: string): string =>
    execFileSync(join(root, 'node_modules/.bin/biome'), ['format', `--stdin-file-path=${path}`], {
      cwd: root,
      input,
      encoding: 'utf8',
    });
  return {
    'packages/api/src/generated/paths.ts': (path) => format(path, typescriptTypes(apiDocument(routes))),
    'packages/domain/src/job/definition/generated/job-definition.ts': (path) => format(path, jobTypes()),
    'docs/reference/agent-api.md': (path) => withEndpointTables(read(path), routes),
    'docs/reference/commands.md': commandsPage,
    'docs/reference/configuration.md': configurationPage,
    'docs/reference/differences.md': () =>
      differencesPage(JSON.parse(read('docs/reference/differences.json')) as Differences),
    'docs/reference/missing.md': (path) => withMissingTables(read(path), routes),
    'docs/reference/permissions.md': (path) => withPermissionTable(read(path), routes),
  };
}
