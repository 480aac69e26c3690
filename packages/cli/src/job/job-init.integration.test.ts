import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { runInMemory, startScriptedAgent, type Script, type ScriptedAgent } from '../testing/scripted-agent.js';

let directory = '';
let agent: ScriptedAgent | undefined;
const start = async (script: Script): Promise<ScriptedAgent> => {
  agent = await startScriptedAgent(script);
  return agent;
};
beforeEach(() => {
  directory = createTempDirectory();
});
afterEach(async () => {
  await agent?.stop();
  agent = undefined;
});

test.each([[[]], [['-short']], [['-connect']], [['-connect', '-short']]])(
  'writes a valid and formatted example with %j, and does not overwrite it',
  async (flags) => {
    const file = join(directory, 'x.nomad.hcl');
    expect(await runInMemory(['job', 'init', ...flags, file])).toEqual({
      code: 0,
      out: `Example job file written to ${file}\n`,
      error: '',
    });
    expect(statSync(file).mode & 0o707).toBe(0o600);
    expect(await runInMemory(['job', 'run', '-output', file])).toMatchObject({ code: 0, error: '' });
    expect(await runInMemory(['fmt', '-check', file])).toEqual({ code: 0, out: '', error: '' });
    expect(await runInMemory(['job', 'init', file])).toEqual({
      code: 1,
      out: '',
      error: `Job '${file}' already exists\n`,
    });
  },
);

test('reads templates from cluster variables', async () => {
  const { run } = await start({
    'GET /v1/vars': ({ query }) => ({ body: [{ Path: `${query['prefix']}web` }, { Path: `${query['prefix']}db` }] }),
    'GET /v1/var/nomad/job-templates/web': { Items: { template: 'job "web" {}\n' } },
    'GET /v1/var/nomad/job-templates/db': { Items: { note: 'to do' } },
  });
  expect((await run('job init', ['-list-templates'])).out).toBe(
    'Use steppe job init -template=<template> with any of the following:\n  web\n  db\n',
  );
  const file = join(directory, 'web.hcl');
  expect((await run('job init', ['-template=web', file])).code).toBe(0);
  expect(readFileSync(file, 'utf8')).toBe('job "web" {}\n');
  expect((await run('job init', ['-template=db', file])).error).toContain('has no item "template"');
  expect((await run('job init', ['-template=mail', file])).error).toBe(
    'Variable not found: nomad/job-templates/mail\n',
  );
});

test('reports that the cluster has no templates', async () => {
  const { run } = await start({ 'GET /v1/vars': [] });
  expect(await run('job init', ['-list-templates'])).toEqual({
    code: 1,
    out: '',
    error: 'No variables in nomad/job-templates\n',
  });
});
