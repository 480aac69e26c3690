import { afterAll, expect, test } from '@jest/globals';
import { createTempDirectory, programOnPath, skipUnless, writeFiles } from '@steppe/testing';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { Cluster } from '../kit/cluster.js';
import { steppePath } from '../kit/programs.js';
import { startSingleNode } from '../kit/single-node.js';

const missing = ['wine', 'node.exe'].find((name) => programOnPath(name) === undefined);
const cluster = new Cluster();
afterAll(() => cluster.stop());

const MANIFEST = {
  name: 'shop',
  scripts: { 'heroku-postbuild': 'node tools/build.js first' },
  dependencies: { tax: '1' },
};
const PROJECT = {
  'package.json': JSON.stringify(MANIFEST),
  Procfile: '"web: node src/server.js" \r\nrelease: tax\r\n',
  '.env.production': '\uFEFFGREETING=Grüße\r\n',
  '.steppeignore': 'src/drafts/\r\n',
  'tools/build.js': `require('node:fs').writeFileSync('src/built.json', JSON.stringify([process.platform, process.argv[2]]));`,
  'src/drafts/plan.txt': '',
  'src/server.js': `
    const answer = [require('./built.json'), process.platform, require('tax'), process.env.GREETING, require('node:fs').readdirSync('src')];
    require('node:http').createServer((_, response) => response.end(JSON.stringify(answer))).listen(process.env.PORT);`,
  // Windows has no bit that makes this command executable.
  'node_modules/tax/package.json': JSON.stringify({ name: 'tax', version: '1.0.0', bin: 'bin/tax.js' }),
  'node_modules/tax/bin/tax.js': `#!/usr/bin/env node\nconsole.log('migrated on', process.platform);`,
  'node_modules/tax/index.js': 'module.exports = 19;',
};

const onDrive = (path: string): string => `Z:${path.replaceAll('/', '\\')}`;

skipUnless(
  test,
  missing === undefined,
  `${missing} is not installed`,
)('Node.js for Windows builds, deploys and updates an app for Linux', async () => {
  const agent = cluster.add();
  await startSingleNode(agent, 'client { options { "driver.allowlist" = "node" } }');
  await agent.waitForNodes(1);
  const home = createTempDirectory();
  const cwd = writeFiles(join(home, 'My Projects/shop'), PROJECT);
  const env = {
    PATH: process.env['PATH'],
    HOME: home,
    WINEPATH: onDrive(dirname(realpathSync(programOnPath('node.exe') ?? ''))),
    // Wine would offer to download .NET and a browser.
    WINEDLLOVERRIDES: 'mscoree,mshtml=',
    STEPPE_ADDR: agent.url,
    npm_config_update_notifier: 'false',
  };
  const run = (program: string, ...args: readonly string[]): Promise<unknown> =>
    once(spawn(program, args, { cwd, env, stdio: 'ignore' }), 'exit');
  const deploy = async (flags: string, build: string): Promise<void> => {
    // Under Wine, Node.js cannot use the pipes of Linux.
    const line = `node "${onDrive(steppePath)}" deploy -healthy-deadline=4m ${flags} <NUL >..\\..\\output.txt 2>&1\r\n`;
    writeFiles(home, { 'deploy.cmd': line, 'output.txt': '' });
    await run('wine', 'cmd', '/c', onDrive(join(home, 'deploy.cmd')));
    const output = readFileSync(join(home, 'output.txt'), 'utf8');
    expect(output).toMatch(/migrated on linux[^]*is running at:/);
    const response = await fetch(/running at:\s+(\S+)/.exec(output)?.[1] ?? '');
    expect(await response.json()).toEqual([['win32', build], 'linux', 19, 'Grüße', ['built.json', 'server.js']]);
  };
  try {
    await run('wine', 'winecfg', '-v', 'win10');
    await deploy('-env-file=.\\.env.production', 'first');
    const steppe = { build: 'node tools/build.js "the second"' };
    writeFiles(cwd, { 'package.json': JSON.stringify({ ...MANIFEST, steppe }) });
    await deploy('-entry=src\\server.js', 'the second');
    // A colleague on another system inherits this setting.
    expect((await agent.command('deploy', '-dry-run', '-skip-build', cwd)).text).toContain(
      'Entry point: src/server.js',
    );
  } finally {
    // This ends only the server of this home directory.
    await run('wineserver', '-k');
  }
});
