import { beforeAll, expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runInMemory, startScriptedAgent } from '../testing/scripted-agent.js';

let directory: string;
beforeAll(() => {
  directory = createTempDirectory();
});

const saved = (text: string, encoding: BufferEncoding): string => {
  const path = join(directory, 'saved');
  writeFileSync(path, text, encoding);
  return path;
};

const RULES = '# Zoë\nagent { policy = "read" }\n';

test.each<[string, string, BufferEncoding]>([
  ['as UTF-8', RULES, 'utf8'],
  ['by Notepad', `\ufeff${RULES.replaceAll('\n', '\r\n')}`, 'utf8'],
  ['by PowerShell', `\ufeff${RULES.replaceAll('\n', '\r\n')}`, 'utf16le'],
])('reads a policy that was saved %s', async (_how, text, encoding) => {
  const explained = await runInMemory(['acl', 'explain', `-policy=${saved(text, encoding)}`, 'AgentRead']);
  expect(explained).toMatchObject({ code: 0, error: '' });
});

test('refuses a file in a legacy encoding, with its position and advice', async () => {
  const path = saved(RULES, 'latin1');
  const { code, error } = await runInMemory(['acl', 'explain', `-policy=${path}`, 'AgentRead']);
  expect(code).toBe(1);
  expect(error).toContain(`Error reading ${path}: line 1, column 5 is not UTF-8`);
  expect(error).toContain('save it as UTF-8');
});

test('strips byte order mark and line break from a secret', async () => {
  const secret = '2b778dd9-f5f1-6f29-b4b4-9a5fa948757a';
  const agent = await startScriptedAgent({ 'PUT /v1/acl/bootstrap': {} });
  try {
    await agent.run('acl bootstrap', [saved(`\ufeff${secret}\r\n`, 'utf8')]);
    expect(agent.requests[0]?.body).toEqual({ BootstrapSecret: secret });
  } finally {
    await agent.stop();
  }
});
