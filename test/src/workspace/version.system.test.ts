import { expect, test } from '@jest/globals';
import { Program } from '@steppe/testing';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { finished, steppe, steppeWorker } from '../kit/programs.js';
import { startDevAgent } from '../kit/test-agent.js';
import { version } from './version.js';
import { root, workspaceDirs } from './workspace-dirs.js';

const read = (...path: readonly string[]): string => readFileSync(join(root, ...path), 'utf8');

test('no workspace package has a version of its own', () => {
  const versioned = workspaceDirs.filter((directory) =>
    Object.hasOwn(JSON.parse(read(directory, 'package.json')) as object, 'version'),
  );
  expect(versioned).toEqual([]);
});

test('the generated module is up to date', async () => {
  expect(await finished(new Program(join(root, 'scripts/version.mjs'), ['--check']))).toEqual({ code: 0, text: '' });
});

test('the changelog has a section for the version', () => {
  expect(read('CHANGELOG.md')).toContain(`\n## ${version}\n`);
});

test('both programs print the version', async () => {
  const results = await Promise.all([finished(steppe('version')), finished(steppeWorker('-version'))]);
  expect(results.map(({ text }) => text.split('\n')[0])).toEqual([`Steppe v${version}`, `Steppe v${version}`]);
});

test('an agent reports the version, and announces it to other servers', async () => {
  const agent = await startDevAgent();
  try {
    expect(await (await fetch(`${agent.url}/v1/agent/self`)).json()).toMatchObject({
      config: { Version: { VersionMetadata: `steppe.${version}` } },
      member: { Tags: { build: expect.stringContaining(`+steppe.${version}`) } },
    });
  } finally {
    await agent.stop();
  }
});
