// A small stand-in for the layout of each framework, in the sandbox. `real-projects` has the frameworks themselves.
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { createTempDirectory, eventually, skipUnless, writeFiles } from '@steppe/testing';
import { whyNoHosts } from '../docs/test-hosts.js';
import { Cluster } from '../kit/cluster.js';
import { startSingleNode } from '../kit/single-node.js';

type Files = Record<string, string>;

const cluster = new Cluster();
const agent = cluster.add();
const reason = whyNoHosts();

const server = (answer: string, host = 'HOST'): string =>
  `require('http').createServer((_, response) => response.end(String(${answer}))).listen(process.env.PORT, process.env.${host} ?? '127.0.0.9');`;
const installed = (name: string, files: Files = {}, manifest: object = {}): Files =>
  Object.fromEntries(
    Object.entries({ 'package.json': JSON.stringify({ name, version: '4.0.0', ...manifest }), ...files }).map(
      ([file, text]) => [`node_modules/${name}/${file}`, text],
    ),
  );
const create = (name: string, manifest: object, files: Files): string =>
  writeFiles(createTempDirectory(), { 'package.json': JSON.stringify({ name, ...manifest }), ...files });
const HAS_DEPENDENCIES = `require('fs').existsSync('/local/app/node_modules')`;

/** @returns the address of the new instance, without waiting for the rollout */
async function deploy(name: string, directory: string): Promise<string> {
  const addresses = async (): Promise<readonly string[]> =>
    (await agent.json<{ Address: string; Port: number }[]>(`/v1/service/${name}?healthy=true`)).map(
      ({ Address, Port }) => `http://${Address}:${Port}`,
    );
  const before = await addresses();
  expect(await agent.command('deploy', '-detach', '-healthy-deadline=4m', '-memory=96', directory)).toMatchObject({
    code: 0,
  });
  return eventually(
    async () =>
      (await addresses()).find((each) => !before.includes(each)) ??
      Promise.reject(new Error(`${name} has no new instance`)),
  );
}

const get = async (url: string): Promise<string> => (await fetch(url)).text();

const LAYOUTS: readonly (readonly [name: string, manifest: object, files: Files, answer: string])[] = [
  [
    'next',
    { scripts: { start: 'next start' }, dependencies: { next: '*', pg: '*' } },
    {
      ...installed('next', { 'cli.js': server(`require('../../.next/route.js')`) }, { bin: 'cli.js' }),
      ...installed('pg', { 'index.js': `module.exports = 'connected'` }),
      '.next/package.json': '{ "type": "commonjs" }',
      '.next/node_modules/pg-1f': '-> ../../node_modules/pg',
      '.next/route.js': `module.exports = require('pg-1f')`,
    },
    'connected',
  ],
  [
    'next-standalone',
    { scripts: { start: 'next start' }, dependencies: { next: '*' } },
    {
      ...installed('next'),
      '.next/standalone/server.js': server(
        `[${HAS_DEPENDENCIES}, ...['.next/static/a.js', 'public/b'].map((name) => require('fs').readFileSync(__dirname + '/' + name))]`,
        'HOSTNAME',
      ),
      '.next/static/a.js': 'asset',
      'public/b': 'public',
    },
    'false,asset,public',
  ],
  [
    'nuxt',
    { dependencies: { nuxt: '*' } },
    {
      ...installed('nuxt'),
      '.output/server/package.json': '{ "name": "prod" }',
      '.output/server/node_modules/vue/index.js': server(HAS_DEPENDENCIES),
      '.output/server/index.mjs': `import 'vue/index.js';`,
    },
    'false',
  ],
  [
    'sveltekit',
    { devDependencies: { '@sveltejs/kit': '*' } },
    { 'build/index.js': server('process.env.HOME') },
    '/alloc/data',
  ],
  [
    'adonis',
    { scripts: { start: 'node bin/server.js' }, dependencies: { '@adonisjs/core': '*' } },
    { ...installed('@adonisjs/core'), 'build/package.json': '{}', 'build/bin/server.js': server('process.cwd()') },
    '/local/app/build',
  ],
  [
    'tsx',
    {
      scripts: { start: 'yarn serve', serve: 'tsx main.js' },
      dependencies: { tool: '*' },
      devDependencies: { tsx: '*' },
    },
    {
      ...installed('tsx', { 'index.js': `globalThis.loader = 'loaded '` }),
      ...installed('tool', { 'cli.js': '#!/bin/sh\necho tool' }, { bin: 'cli.js' }),
      'main.js': server(`loader + require('child_process').execSync('tool')`, 'FASTIFY_ADDRESS'),
    },
    'loaded tool\n',
  ],
];

skipUnless(
  describe,
  reason === undefined,
  reason ?? '',
)('in the sandbox', () => {
  beforeAll(async () => {
    await startSingleNode(agent, '');
    await agent.waitForNodes(1);
  });
  afterAll(() => cluster.stop());

  test.concurrent.each(LAYOUTS)('the layout of %s runs', async (name, manifest, files, answer) => {
    expect(await get(await deploy(name, create(name, manifest, files)))).toBe(answer);
  });

  test.concurrent('a site has a fallback, cache headers, and the assets of the previous release', async () => {
    const build = (hash: string): string =>
      create(
        'site',
        { devDependencies: { vite: '*' } },
        {
          'dist/index.html': hash,
          [`dist/assets/${hash}.js`]: hash,
          'dist/assets/logo.svg': '',
          'public/assets/logo.svg': '',
        },
      );
    await deploy('site', build('old'));
    const url = await deploy('site', build('new'));
    const ask = async (path: string): Promise<string> => {
      const response = await fetch(url + path);
      return `${response.status} ${/immutable|no-cache/.exec(response.headers.get('cache-control') ?? '')?.[0]} ${await response.text()}`;
    };
    expect(
      await Promise.all(
        [
          '/',
          '/a/page',
          '/assets/new.js',
          '/assets/old.js',
          '/assets/logo.svg',
          '/assets/absent.js',
          '/package.json',
        ].map(ask),
      ),
    ).toEqual([
      '200 no-cache new',
      '200 no-cache new',
      '200 immutable new',
      '200 immutable old',
      '200 no-cache ',
      '404 no-cache Not found',
      '404 no-cache Not found',
    ]);
  });

  test.concurrent.each([
    ['port', `require('http').createServer().listen(0)`, /listens on \S+, and not on port \d+/],
    [
      'loopback',
      `${server('1', 'ABSENT')} setInterval(() => {}, 1000)`,
      /listens on 127\.0\.0\.9:\d+, which other machines cannot reach/,
    ],
  ])('an app on the wrong %s fails long before its deadline', async (name, source, cause) => {
    const result = await agent.command('deploy', '-healthy-deadline=1h', create(name, {}, { 'server.js': source }));
    expect(result).toEqual({ code: 1, text: expect.stringMatching(cause) });
  });

  test.concurrent('a busy app on another port is noted, and can still open its own; a profile names its child', async () => {
    const source = `require('http').createServer().listen(0);
      require('child_process').spawn('node', ['-e', 'setInterval(() => {}, 1000)']);
      // It opens its port just after a probe of the driver has been refused.
      process.on('SIGHUP', () => require('diagnostics_channel').subscribe('net.client.socket', ({ socket }) => socket.once('error', () => { ${server('1')} })));`;
    const result = agent.command(
      'deploy',
      '-verbose',
      '-healthy-deadline=4m',
      create('late', {}, { 'server.js': source }),
    );
    const { ID } = await eventually(async () => {
      const [alloc] = await agent.json<{ ID: string }[]>('/v1/job/late/allocations');
      expect(JSON.stringify(alloc)).toContain('The app listens on');
      return alloc as { ID: string };
    });
    const profile = await agent.command('profile cpu', '-job=late', '-seconds=1', `-o=${createTempDirectory()}/cpu`);
    expect(profile.text).toContain('The task has 1 other Node.js process, which this profile does not show');

    await agent.put(`/v1/client/allocation/${ID}/signal`, { Signal: 'SIGHUP' });
    expect(await result).toEqual({ code: 0, text: expect.stringMatching(/The app listens on/) });
  });
});
