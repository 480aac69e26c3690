// Projects from the generators of their frameworks, or written from their documentation where a generator needs the internet.
import { writeFiles } from '@steppe/testing';
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, rmSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';

export interface RealProject {
  readonly name: string;
  /** Creates the directory of that name. */
  readonly generator?: string;
  /** The text `release-one` in them changes for an update. */
  readonly files: Readonly<Record<string, string>>;
  /** Default: `npm install`. */
  readonly install?: string;
  /** The package to deploy, in a workspace. */
  readonly directory?: string;
  /** The command with which its maker starts it for production. Default: `npm start`. */
  readonly start?: string;
  /** Default: `/`. */
  readonly paths?: readonly string[];
  /** Finds a hashed file in its first page. */
  readonly asset?: RegExp;
  readonly values?: string;
  /** What a profile must say. */
  readonly profile?: RegExp;
}

const json = (value: object): string => JSON.stringify(value, undefined, 2);
const manifest = (
  name: string,
  scripts: object,
  dependencies: object = {},
  rest: object = {},
): Record<string, string> => ({
  'package.json': json({ name, version: '1.0.0', type: 'module', scripts, dependencies, ...rest }),
});
const server = (answer: string, prelude = ''): string => `${prelude}
import { createServer } from 'node:http';
const server = createServer(async (_, response) => response.end(String(${answer}))).listen(process.env.PORT);
process.on('SIGTERM', () => server.close(() => process.exit()));
`;

const next = (name: string, config: string): RealProject => ({
  name,
  generator: `npx -y create-next-app@16.4.3 ${name} --yes --ts --app --empty --no-tailwind --no-eslint --skip-install --disable-git`,
  install: 'npm install pg@8',
  files: {
    'next.config.ts': `export default { ${config} };`,
    'app/page.tsx': `'use client';\nexport default function Page() { return <p onClick={() => alert('release-one')}>{process.env.NEXT_PUBLIC_API}</p>; }`,
    'app/db/route.js': `import pg from 'pg';\nexport const dynamic = 'force-dynamic';\nexport const GET = () => new Response(typeof pg.Pool + ' release-one');`,
    'public/robots.txt': 'robots',
    '.env.local': 'NEXT_PUBLIC_API=http://localhost:4000',
  },
  values: 'NEXT_PUBLIC_API=https://api.example.com',
  paths: ['/db', '/', '/robots.txt'],
  asset: /\/_next\/static\/[\w/.~-]+\.js/g,
});

const TSX = { tsx: '4.23.18' };
const REACT = { react: '19.3.0', 'react-dom': '19.3.0' };
const HONO = { hono: '5.0.6', '@hono/node-server': '2.2.0' };
const hono = (port: string): string => `import { serve } from '@hono/node-server';
import { Hono } from 'hono';
serve({ fetch: new Hono().get('/', (c) => c.text('release-one')).fetch, port: ${port} });`;

/** Each is deployed, compared, updated under load, profiled and reverted. */
export const FRAMEWORK_PROJECTS: readonly RealProject[] = [
  next('next', ''),
  next('next-standalone', `output: 'standalone'`),
  {
    name: 'nuxt',
    files: {
      ...manifest('nuxt-app', { build: 'nuxt build', preview: 'nuxt preview' }, { nuxt: '4.7.1' }),
      'nuxt.config.ts': 'export default defineNuxtConfig({ telemetry: false });',
      'app/app.vue': '<template><p>release-one</p></template>',
    },
    start: 'node .output/server/index.mjs',
    asset: /\/_nuxt\/[\w.-]+\.js/g,
  },
  {
    name: 'sveltekit',
    generator:
      'npx -y sv@0.17.1 create sveltekit --template minimal --types ts --add sveltekit-adapter=adapter:node --no-install',
    files: { 'src/routes/+page.svelte': '<p>release-one</p>' },
    start: 'node build',
    asset: /\/_app\/immutable\/[\w/.-]+\.js/g,
  },
  {
    name: 'astro',
    files: {
      ...manifest('astro-app', { build: 'astro build' }, { astro: '7.5.3', '@astrojs/node': '11.1.14' }),
      'astro.config.mjs': `import node from '@astrojs/node';\nexport default { output: 'server', adapter: node({ mode: 'standalone' }), build: { inlineStylesheets: 'never' } };`,
      'src/pages/index.astro': `<html><head></head><p>release-one</p></html><style>p::after { content: 'release-one' }</style>`,
    },
    start: 'node dist/server/entry.mjs',
    asset: /\/_astro\/[\w.@-]+\.css/g,
  },
  {
    name: 'react-router',
    files: {
      ...manifest(
        'react-router-app',
        { build: 'react-router build', start: 'react-router-serve ./build/server/index.js' },
        {
          ...REACT,
          isbot: '5',
          'react-router': '8.5.5',
          '@react-router/node': '8.5.5',
          '@react-router/serve': '8.5.5',
        },
        { devDependencies: { '@react-router/dev': '8.5.5', vite: '8.4.6' } },
      ),
      'vite.config.js': `import { reactRouter } from '@react-router/dev/vite';\nexport default { plugins: [reactRouter()] };`,
      'app/routes.js': 'export default [];',
      'app/root.jsx': `import { Scripts } from 'react-router';\nexport default function App() { return <html><body>release-one<Scripts /></body></html>; }`,
    },
    asset: /\/assets\/[\w.-]+\.js/g,
  },
  {
    name: 'nest',
    generator: 'npx -y @nestjs/cli@12.0.15 new nest --skip-install --skip-git -p npm',
    files: {
      'src/app.service.ts': `import { Injectable } from '@nestjs/common';\n@Injectable()\nexport class AppService { getHello(): string { return 'release-one'; } }`,
    },
    start: 'npm run start:prod',
  },
  {
    name: 'fastify',
    generator: 'npx -y fastify-cli@8.0.2 generate fastify',
    files: { 'routes/root.js': `module.exports = async (app) => app.get('/', async () => 'release-one');` },
    paths: ['/', '/example'],
  },
  {
    name: 'hono',
    files: { ...manifest('hono-app', { start: 'node index.js' }, HONO), 'index.js': hono('Number(process.env.PORT)') },
  },
  {
    name: 'adonis',
    files: {
      ...manifest(
        'adonis',
        { build: 'node ace build --ignore-ts-errors', start: 'node bin/server.js' },
        { '@adonisjs/core': '7.5.2', 'reflect-metadata': '0.2.2' },
        {
          devDependencies: {
            '@adonisjs/assembler': '8.6.0',
            '@adonisjs/tsconfig': '2',
            '@poppinss/ts-exec': '1',
            typescript: '5',
            '@types/node': '24',
          },
        },
      ),
      'tsconfig.json': json({
        extends: '@adonisjs/tsconfig/tsconfig.app.json',
        compilerOptions: { rootDir: './', outDir: './build' },
      }),
      'ace.js': `import '@poppinss/ts-exec';\nawait import('./bin/console.js');`,
      'adonisrc.ts': `import { defineConfig } from '@adonisjs/core/app';
        export default defineConfig({
          commands: [() => import('@adonisjs/core/commands')],
          providers: [() => import('@adonisjs/core/providers/app_provider')],
          preloads: [() => import('./start/routes.js')],
        });`,
      ...Object.fromEntries(
        Object.entries({ server: 'httpServer().start()', console: 'ace().handle(process.argv.splice(2))' }).map(
          ([name, call]) => [
            `bin/${name}.ts`,
            `import 'reflect-metadata';
          import { Ignitor } from '@adonisjs/core';
          await new Ignitor(new URL('../', import.meta.url), { importer: (name) => import(name) }).tap((app) => app.listen('SIGTERM', () => app.terminate())).${call};`,
          ],
        ),
      ),
      'config/app.ts': `import { defineConfig } from '@adonisjs/core/http';\nexport const http = defineConfig({});`,
      'config/logger.ts': `export default { default: 'app', loggers: { app: { enabled: true } } };`,
      'config/encryption.ts': `import { defineConfig, drivers } from '@adonisjs/core/encryption';
        export default defineConfig({ default: 'gcm', list: { gcm: drivers.aes256gcm({ id: 'gcm', keys: [process.env.APP_KEY ?? ''] }) } });`,
      'start/routes.ts': `import router from '@adonisjs/core/services/router';\nrouter.get('/', () => 'release-one');`,
    },
    values: 'APP_KEY=0123456789abcdef0123456789abcdef',
    start: 'cd build && node bin/server.js',
  },
  {
    name: 'tsx',
    files: {
      ...manifest('tsx-app', { start: 'tsx src/index.ts' }, {}, { devDependencies: TSX }),
      'src/index.ts': server(
        'priceBasket()',
        `function priceBasket(): string { for (let n = 0; n < 2e7; n += 1) globalThis.n = n; return 'release-one'; }`,
      ),
    },
    profile: /priceBasket/,
  },
  {
    name: 'vite',
    generator: 'npx -y create-vite@9.4.1 vite --template react-ts --no-interactive',
    files: { 'src/App.tsx': 'export default function App() { return <p>release-one</p>; }' },
    start: 'npx vite preview --port $PORT',
    paths: ['/', '/a/page/of/the/app'],
    asset: /\/assets\/[\w.-]+\.js/g,
  },
];

const workspace = (
  name: string,
  install: string,
  local: string,
  more: Readonly<Record<string, string>> = {},
): RealProject => ({
  name,
  install,
  directory: 'apps/web',
  files: {
    'package.json': json({ name: 'root', private: true, workspaces: ['apps/*'], devDependencies: TSX }),
    'tsconfig.base.json': json({ compilerOptions: { strict: true } }),
    'apps/lib/package.json': json({
      name: 'lib',
      version: '1.0.0',
      scripts: { build: 'cp source.js index.js' },
      dependencies: { ms: '2.1.3' },
    }),
    'apps/lib/source.js': `module.exports = require('ms')(60000);`,
    'apps/web/package.json': json({
      name,
      scripts: {
        start: `${install.includes('yarn') ? 'yarn' : install.includes('pnpm') ? 'pnpm' : 'bun run'} serve`,
        serve: 'tsx src/index.ts',
      },
      dependencies: { lib: local },
    }),
    'apps/web/tsconfig.json': json({
      extends: '../../tsconfig.base.json',
      compilerOptions: { paths: { '@/*': ['./src/*'] } },
    }),
    'apps/web/src/name.ts': `export const name: string = 'release-one';`,
    'apps/web/src/index.ts': server('name + lib', `import { name } from '@/name';\nimport lib from 'lib';`),
    ...more,
  },
  start: 'npx tsx src/index.ts',
});

const YARN_4 = 'npx -y -p @yarnpkg/cli-dist@4.19.0 yarn install --no-immutable';

const angular = (name: string, hasServer: boolean): RealProject => ({
  name,
  generator: `npx -y @angular/cli@22.3.0 new ${name} --defaults --minimal --ssr=${hasServer} --skip-git --skip-install`,
  install: 'npm install --save-dev --save-exact @angular/build@22.3.0 @angular/cli@22.3.0',
  files: {},
});

/** Each is deployed and compared. */
export const OTHER_PROJECTS: readonly RealProject[] = [
  {
    ...angular('angular', false),
    // Angular has no server of its own for a built site.
    start: 'npx vite preview --outDir dist/angular/browser --port $PORT',
    paths: ['/', '/a/page/of/the/app'],
  },
  {
    ...angular('angular-ssr', true),
    start: 'npm run serve:ssr:angular-ssr',
    values: 'NG_ALLOWED_HOSTS=localhost,10.0.0.21',
  },
  {
    name: 'vitepress',
    files: {
      ...manifest(
        'manual',
        { 'docs:dev': 'vitepress dev docs', 'docs:build': 'vitepress build docs' },
        {},
        { devDependencies: { vitepress: '1.6.4' } },
      ),
      'docs/index.md': '# release-one',
      'docs/guide.md': '# Guide',
    },
    start: 'npx vitepress preview docs --port $PORT',
    paths: ['/', '/guide'],
  },
  {
    name: 'eleventy',
    files: {
      ...manifest(
        'blog',
        { build: 'npx @11ty/eleventy', start: 'npx @11ty/eleventy --serve --quiet' },
        {},
        { devDependencies: { '@11ty/eleventy': '3.1.8' } },
      ),
      'eleventy.config.js': 'export default (config) => { config.setServerOptions({ liveReload: false }); };',
      'index.md': '# release-one',
      'about.md': '# About',
    },
    start: 'npm start -- --port=$PORT',
    paths: ['/', '/about/'],
  },
  {
    name: 'node-red',
    files: manifest('red', { start: 'node-red' }, { 'node-red': '5.0.7' }, { steppe: { volumes: { home: '~' } } }),
    paths: ['/flows'],
  },
  {
    name: 'pm2',
    files: {
      ...manifest('pm2-app', { start: 'pm2-runtime start app.js -i 2' }, { pm2: '7.0.4' }, { steppe: { memory: 512 } }),
      'app.js': server(`'release-one'`),
    },
    profile: /The task has \d other Node.js processes/,
  },
  {
    name: 'typescript',
    files: { ...manifest('plain', { start: 'node index.ts' }), 'index.ts': server(`'release-one' as string`) },
  },
  {
    name: 'sqlite',
    files: {
      ...manifest(
        'sqlite',
        { start: 'knex migrate:latest && node server.js' },
        { knex: '3', 'better-sqlite3': '13.2.0', sharp: '0.34' },
        { steppe: { volumes: { data: 'data' } } },
      ),
      'data/.keep': '',
      'knexfile.js': `export default { client: 'better-sqlite3', connection: { filename: 'data/app.db' }, useNullAsDefault: true };`,
      'migrations/1.js': `export const up = (db) => db.schema.createTable('notes', (t) => t.text('text'));\nexport const down = () => {};`,
      'server.js': server(
        `[(await db('notes')).length, typeof sharp]`,
        `import knex from 'knex';\nimport sharp from 'sharp';\nimport config from './knexfile.js';\nconst db = knex(config);`,
      ),
    },
  },
  workspace('pnpm', 'npx -y pnpm@12.21.0 install', 'workspace:*', {
    'pnpm-workspace.yaml': 'packages: ["apps/*"]\nallowBuilds: { esbuild: false }',
  }),
  workspace('yarn-1', 'npx -y yarn@1.22.22 install --registry "$(npm config get registry)"', '1.0.0'),
  workspace('yarn-4', YARN_4, 'workspace:*', { '.yarnrc.yml': 'nodeLinker: node-modules', 'yarn.lock': '' }),
  workspace('bun', 'bun install --linker isolated', 'workspace:*'),
];

/** Each is refused, with advice that works. */
export const ADVISED_PROJECTS: readonly (RealProject & { readonly advice: RegExp; readonly remedy: string })[] = [
  {
    name: 'fixed-port',
    files: { ...manifest('fixed-port', { start: 'node index.js' }, HONO), 'index.js': hono('3000') },
    advice: /The app listens on \S+:3000, and not on port \d+.*-port=3000/,
    remedy: 'npm pkg set steppe.port=3000 --json',
  },
  {
    name: 'yarn-pnp',
    install: YARN_4,
    files: {
      ...manifest('pnp', { start: 'node index.js' }, { ms: '2.1.3' }),
      'index.js': server('ms(60000)', `import ms from 'ms';`),
      'yarn.lock': '',
    },
    advice: /Set `nodeLinker: node-modules` in \.yarnrc\.yml/,
    remedy: `echo 'nodeLinker: node-modules' > .yarnrc.yml; ${YARN_4}`,
  },
];

/** Runs a line with the package registry, and with the programs beside a certain Node.js. */
export function runWithRegistry(line: string, cwd: string, node: string): void {
  const registry = execFileSync('npm', ['config', 'get', 'registry'], { encoding: 'utf8' }).trim();
  const env = {
    ...process.env,
    CI: '1',
    DO_NOT_TRACK: '1',
    NG_CLI_ANALYTICS: 'false',
    YARN_NPM_REGISTRY_SERVER: registry,
    YARN_ENABLE_TELEMETRY: '0',
  };
  execFileSync('sh', ['-ec', line], {
    cwd,
    stdio: 'pipe',
    env: { ...env, PATH: `${dirname(node)}${delimiter}${process.env['PATH']}` },
  });
}

/** Installs a project unless an earlier run has, and restores its files. @returns its directory */
export function createProject(
  { name, generator, files, install = 'npm install' }: RealProject,
  parent: string,
  node: string,
): string {
  const directory = join(parent, name);
  const mark = join(parent, `${name}.installed`);
  if (existsSync(mark)) return writeFiles(directory, files);
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(parent, { recursive: true });
  if (generator !== undefined) runWithRegistry(generator, parent, node);
  runWithRegistry(install, writeFiles(directory, files), node);
  writeFiles(parent, { [`${name}.installed`]: '' });
  return directory;
}
