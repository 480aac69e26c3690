import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { bytes, defineRoute, type HttpRouteContribution as HttpRouteContributionType } from '@steppe/agent';
import { HttpRouteContribution } from '@steppe/agent/di';
import { createTempDirectory } from '@steppe/testing';
import { build, stop as stopEsbuild } from 'esbuild';
import { ContainerModule } from 'inversify';
import { execFile } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { chromium } from 'playwright-core';
import { Cluster } from '../kit/cluster.js';
import { startDevAgent, type TestAgent } from '../kit/test-agent.js';
import { root } from '../workspace/workspace-dirs.js';
import { CHROMIUM, describeWith } from './describe-with-program.js';

const run = promisify(execFile);
const ADDRESS = 'http://127.0.0.1:4646';
const example = readFileSync(join(root, 'docs/alone/src/api.ts'), 'utf8');
const [, printed = ''] =
  /prints:\n\n```\n([^]*?)```/.exec(readFileSync(join(root, 'packages/api/README.md'), 'utf8')) ?? [];
const directory = createTempDirectory();
let agent: TestAgent;
let page = '';

/** The example as one script for another address. */
async function bundled(address: string, platform: 'node' | 'browser'): Promise<string> {
  const { outputFiles } = await build({
    stdin: { contents: example.replace(ADDRESS, address), loader: 'ts', resolveDir: join(root, 'docs/alone') },
    bundle: true,
    write: false,
    format: 'esm',
    platform,
    conditions: ['@steppe/source'],
  });
  return outputFiles[0]?.text ?? '';
}

async function runInNode(address: string): Promise<string> {
  const file = join(directory, 'example.mjs');
  writeFileSync(file, await bundled(address, 'node'));
  return (await run(process.execPath, [file])).stdout;
}

/** A page of the agent itself, because agents let pages of other servers only read. */
class ExamplePage implements HttpRouteContributionType {
  readonly routes = [
    defineRoute({
      path: '/example',
      methods: ['GET'],
      summary: 'Show the output of the example.',
      acl: undefined,
      handle: () => bytes(page, { 'Content-Type': 'text/html; charset=utf-8' }),
    }),
  ];
}

beforeAll(async () => {
  const pages = new ContainerModule(({ bind }) => void bind(HttpRouteContribution).toConstantValue(new ExamplePage()));
  agent = await startDevAgent({ settings: { name: 'alder' }, modules: [pages] });
});
afterAll(() => stopEsbuild());
afterAll(() => agent.stop());

test('the example in the README of @steppe/api runs in Node', async () => {
  expect(await runInNode(agent.url)).toBe(printed);
});

describeWith(CHROMIUM, 'chromium is not installed')('the example in the README of @steppe/api', () => {
  test('runs in Chromium', async () => {
    const show = 'const show = (text) => document.querySelector("pre").append(text, "\\n");';
    const log = 'console.log = (...all) => show(all.map((each) => each.colour ?? each).join(" "));';
    page = `<!doctype html><pre></pre><script type="module">${show}${log}${await bundled(agent.url, 'browser')}</script>`;
    const browser = await chromium.launch({ executablePath: CHROMIUM ?? '' });
    try {
      const tab = await browser.newPage();
      await tab.goto(`${agent.url}/example`);
      await tab.getByText('404').waitFor();
      expect(await tab.locator('pre').textContent()).toBe('alder ready\nblue\n404 job not found\n');
    } finally {
      await browser.close();
    }
  });
});

const NOMAD = process.env['STEPPE_TEST_NOMAD'];
describeWith(NOMAD, 'STEPPE_TEST_NOMAD is not set')(
  'the example in the README of @steppe/api, with a Nomad agent',
  () => {
    test('prints the same', async () => {
      const config =
        'client { options = { "driver.allowlist" = "none", "fingerprint.denylist" = "consul,vault,env_aws,env_azure,env_digitalocean,env_gce" } }';
      const nomad = new Cluster().add({ name: 'alder', isDev: true, config, executable: NOMAD ?? '', runner: [] });
      try {
        await nomad.start();
        await nomad.waitForNodes(1);
        expect(await runInNode(nomad.url)).toBe(printed);
      } finally {
        await nomad.stop();
      }
    });
  },
);
