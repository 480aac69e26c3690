import { apiDocument } from '@steppe/agent';
import { expect, test } from '@jest/globals';
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { startDevAgent } from '../kit/test-agent.js';
import { typescriptTypes } from '../openapi/typescript-types.js';
import { root } from '../workspace/workspace-dirs.js';
import { jobTypes } from './job-types.js';

/** `UPDATE_DOCS=1` writes the types instead of comparing them. */
function expectGenerated(path: string, input: string): void {
  const file = join(root, path);
  const types = execFileSync(join(root, 'node_modules/.bin/biome'), ['format', `--stdin-file-path=${file}`], {
    cwd: root,
    input,
    encoding: 'utf8',
  });
  if (process.env['UPDATE_DOCS'] === '1') writeFileSync(file, types);
  else expect(readFileSync(file, 'utf8')).toBe(types);
}

test('@steppe/api has the types of all requests', async () => {
  const started = await startDevAgent();
  await started.stop();
  expectGenerated('packages/api/src/generated/paths.ts', typescriptTypes(apiDocument(started.agent.routes)));
});

test('defineJob has the types of the job schema and the driver settings', () => {
  expectGenerated('packages/domain/src/job/definition/generated/job-definition.ts', jobTypes());
});
