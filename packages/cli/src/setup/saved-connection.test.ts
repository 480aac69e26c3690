import { beforeEach, expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runCli } from '../dispatch/main-command.js';
import type { CliIo } from '../shared/cli-io.js';
import { meansJobInit, meansJobStart } from './job-aliases.js';

const home = createTempDirectory();
const file = join(home, 'steppe', 'connection.json');
const SAVED = { address: 'https://10.0.0.11:4646', token: 'saved', tlsServerName: 'server.global.nomad' };

beforeEach(() => {
  mkdirSync(join(home, 'steppe'), { recursive: true });
  writeFileSync(file, JSON.stringify(SAVED));
});

async function output(line: string, variables: CliIo['environment'] = {}): Promise<string> {
  let text = '';
  const write = (more: string | Uint8Array): void => void (text += String(more));
  const environment = { XDG_CONFIG_HOME: home, ...variables };
  const io: Partial<CliIo> = { writeOut: write, writeError: write, isInputTerminal: true, environment };
  await runCli(line.split(' '), io as CliIo);
  return text;
}

test('the saved connection applies unless flags or variables say otherwise', async () => {
  expect(await output('env')).toBe(
    'export NOMAD_ADDR=https://10.0.0.11:4646\nexport NOMAD_TLS_SERVER_NAME=server.global.nomad\nexport NOMAD_TOKEN=saved\n',
  );
  expect(await output('env -address=https://10.0.0.11:4646/')).toContain('NOMAD_TOKEN=saved');
  expect(await output('env', { NOMAD_TOKEN: 'own' })).toContain('NOMAD_TOKEN=own');
});

test.each(['http://10.0.0.11:4646', 'https://10.0.0.11:4647', 'https://10.0.0.12:4646'])(
  'the saved token is not for %s',
  async (address) => {
    expect(await output(`env -address=${address}`)).toBe(`export NOMAD_ADDR=${address}\n`);
    expect(await output('env', { STEPPE_ADDR: address })).toBe(`export NOMAD_ADDR=${address}\n`);
    expect(await output(`operator api -dryrun ${address}/v1/jobs`)).toMatch(/^curl \\\n {2}http/);
  },
);

test('a broken file is named but not quoted, and only matters without an address', async () => {
  writeFileSync(file, '{"token": secret}');
  expect(await output('env')).toContain(`${file} cannot be used: it is not valid JSON.`);
  expect(await output('env -address=http://alder')).toBe('export NOMAD_ADDR=http://alder\n');
});

test('init with the arguments of job init is still that command', () => {
  expect([['-short'], ['web.hcl'], ['-template=a', '-region=north']].every(meansJobInit)).toBe(true);
  expect([[], ['-region=north'], ['-single', 'extra'], ['-help'], ['-typo']].some(meansJobInit)).toBe(false);
});

test('start with a job is still job start', () => {
  expect([['web'], ['-detach', '-address', 'http://a', 'web']].map(meansJobStart)).toEqual([true, true]);
  expect([[], ['-address', '10.0.0.1'], ['-dir', 'web']].map(meansJobStart)).toEqual([false, false, false]);
});
