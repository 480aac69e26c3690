// `node .ci/workstation.mjs MAIN` checks an installed `steppe` on macOS or Windows, where the test tiers do not run.
// Windows cannot run an agent, so the check ends there with the packed release.
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';

const main = resolve(process.argv[2]);
const cwd = mkdtempSync(join(tmpdir(), 'my shop '));
const steppe = (...args) => execFileSync(process.execPath, [main, ...args], { cwd, encoding: 'utf8' });
const FILES = {
  'package.json': JSON.stringify({ name: 'shop', scripts: { build: 'node build.js', start: 'node src/server.js' } }),
  'build.js': `require('fs').writeFileSync('src/page.txt', process.platform);`,
  'src/server.js': `require('http').createServer((_, r) => r.end(require('fs').readFileSync('src/page.txt'))).listen(process.env.PORT);`,
  'agent.hcl':
    'client { options { "driver.allowlist" = "node" "fingerprint.denylist" = "env_aws,env_gce,env_azure,env_digitalocean" } }',
};
mkdirSync(join(cwd, 'src'));
for (const [name, text] of Object.entries(FILES)) writeFileSync(join(cwd, name), text);

assert.match(steppe('deploy', '-output'), /"local\/app\/src\/server\.js"/);
assert.equal(readFileSync(join(cwd, '.steppe-release/app/src/page.txt'), 'utf8'), process.platform);

if (process.platform !== 'win32') {
  const agent = spawn(process.execPath, [main, 'agent', '-dev', '-config=agent.hcl'], { cwd, stdio: 'inherit' });
  const get = async (url) => (await fetch(url)).text();
  try {
    while (!(await get('http://127.0.0.1:4646/v1/nodes').catch(() => '')).includes('"Healthy":true')) {
      assert.equal(agent.exitCode, null);
      await pause(500);
    }
    const [, url] = /running at:\s+(\S+)/.exec(steppe('deploy'));
    assert.equal(await get(url), process.platform);
  } finally {
    agent.kill();
  }
}
