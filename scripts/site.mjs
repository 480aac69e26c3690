// Builds the manual as a site, and serves it with `--serve`. Only this script installs the packages of `site`.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { importSource } from './import-source.mjs';

const site = fileURLToPath(new URL('../site', import.meta.url));
const values = readOptions();
process.env.STEPPE_SITE_BASE = `/${values.base}/`.replaceAll(/\/+/g, '/');

install();
process.stderr.write('Building the site, which can take a minute …\n');
const { AGENT_DOCUMENT } = await importSource('test/src/openapi/agent-document.ts');
mkdirSync(join(site, '.cache'), { recursive: true });
writeFileSync(join(site, '.cache/openapi.json'), JSON.stringify(AGENT_DOCUMENT));
const { build, serve } = await import('../site/commands.mjs');
await build(site).catch((error) => {
  console.error(error.message);
  process.exit(1);
});
if (values.serve) await serve(site, process.env.STEPPE_SITE_BASE, Number(values.port ?? 4173));
else console.log(`The site is in ${join(site, 'dist')}`);

function readOptions() {
  try {
    const { values: given } = parseArgs({
      options: { serve: { type: 'boolean' }, base: { type: 'string', default: '/' }, port: { type: 'string' } },
    });
    if (!/^\d+$/.test(given.port ?? '0') || Number(given.port) > 65_535) throw new Error(`${given.port} is not a port`);
    return given;
  } catch (error) {
    console.error(`${error.message}\nUsage: npm run docs -- [--port=4173] [--base=/PATH/]`);
    return process.exit(1);
  }
}

function install() {
  const stampFile = join(site, 'node_modules/.steppe-install');
  const stamp = `${process.platform} ${process.arch} ${readFileSync(join(site, 'package-lock.json'), 'utf8')}`;
  if (existsSync(stampFile) && readFileSync(stampFile, 'utf8') === stamp) return;
  process.stderr.write('Installing the generator of the site …\n');
  const args = ['ci', '--include=dev', '--ignore-scripts', '--prefer-offline', '--no-audit', '--no-fund'];
  const { status } = spawnSync('npm', args, { cwd: site, stdio: 'inherit', shell: process.platform === 'win32' });
  if (status !== 0) process.exit(status ?? 1);
  writeFileSync(stampFile, stamp);
}
