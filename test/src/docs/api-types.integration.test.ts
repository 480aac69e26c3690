import { apiDocument } from '@steppe/agent';
import { expect, test } from '@jest/globals';
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { startDevAgent } from '../kit/test-agent.js';
import { typescriptTypes } from '../openapi/typescript-types.js';
import { root } from '../workspace/workspace-dirs.js';

const FILE = join(root, 'packages/api/src/generated/paths.ts');

/** `UPDATE_DOCS=1` writes the types instead of comparing them. */
test('@steppe/api has the types of all requests', async () => {
  const started = await startDevAgent();
  await started.stop();
  const types = execFileSync(join(root, 'node_modules/.bin/biome'), ['format', `--stdin-file-path=${FILE}`], {
    cwd: root,
    input: typescriptTypes(apiDocument(started.agent.routes)),
    encoding: 'utf8',
  });
  if (process.env['UPDATE_DOCS'] === '1') writeFileSync(FILE, types);
  else expect(readFileSync(FILE, 'utf8')).toBe(types);
});
