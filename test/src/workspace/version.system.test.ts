import { expect, test } from '@jest/globals';
import { Program } from '@steppe/testing';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { finished, steppe, steppeWorker } from '../kit/programs.js';
import { startDevAgent } from '../kit/test-agent.js';
import { isPrerelease, version } from './version.js';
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
  expect(/^## (.*)/m.exec(read('CHANGELOG.md'))?.[1]).toBe(isPrerelease ? 'Unreleased' : version);
});

test('both programs print the version', async () => {
  const results = await Promise.all([finished(steppe('version')), finished(steppeWorker('-version'))]);
  expect(results.map(({ text }) => text.split('\n')[0])).toEqual([`Steppe v${version}`, `Steppe v${version}`]);
  expect(results[0].text).toMatch(/^Steppe .*\nAgent API .*\n(Revision [\da-f]{40,64}(\+CHANGES)?\n)?$/);
  expect(results[1].text).toBe(results[0].text);
});

test('an agent reports the version, and announces it to other servers', async () => {
  const agent = await startDevAgent();
  try {
    expect(await (await fetch(`${agent.url}/v1/agent/self`)).json()).toMatchObject({
      // A prerelease of the API's version would fail the `version` constraints of jobs.
      config: { Version: { VersionMetadata: `steppe.${version}`, VersionPrerelease: '' } },
      member: { Tags: { build: expect.stringContaining(`+steppe.${version}`) } },
    });
  } finally {
    await agent.stop();
  }
});
