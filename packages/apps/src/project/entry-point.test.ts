import { expect, test } from '@jest/globals';
import { createTempDirectory, writeFiles } from '@steppe/testing';
import { relative } from 'node:path';
import { readPackage } from '#workstation';
import { TERMS } from '../terms.js';
import { findEntryPoint } from './entry-point.js';

const directory = writeFiles(createTempDirectory(), {
  'server.js': '',
  'dist/main.js': '',
  'node_modules/next/package.json': '{ "bin": { "next": "cli.js" } }',
  'node_modules/next/cli.js': '',
  'src/index.ts': '',
  'node_modules/tsx/package.json': '{ "version": "4.0.0", "bin": { "tsx": "cli.js" }, "main": "loader.js" }',
  'node_modules/tsx/cli.js': '',
  'node_modules/tsx/loader.js': '',
});

const OPTIONS = { terms: TERMS.command };

function find(start: string, main = 'dist/main.js', given?: string) {
  const scripts = { start, serve: 'node server', outer: 'yarn serve' };
  const manifest = { main, scripts, dependencies: { next: '*' }, devDependencies: { tsx: '4' } };
  const project = readPackage(writeFiles(directory, { 'package.json': `\uFEFF${JSON.stringify(manifest)}` }));
  const entry = findEntryPoint(project, given, OPTIONS);
  return { ...entry, module: relative(project.directory, entry.module) };
}

test.each([
  ['', { module: 'dist/main.js' }],
  ['node .', { module: 'dist/main.js' }],
  ['nodemon server.js', { module: 'server.js' }],
  ['cross-env A="b=c d" npm run serve', { module: 'server.js', env: { A: 'b=c d' } }],
  [`node dist/main '' 'a&$b'`, { module: 'dist/main.js', args: ['', 'a&$b'] }],
  ['node -r a --max-old-space-size=99 server.js', { env: { NODE_OPTIONS: '-r a --max-old-space-size=99' } }],
  ['node --env-file .env server.js', { warnings: ['--env-file .env in the script "start" is ignored'] }],
  ['node --run serve', { module: 'server.js' }],
  ['bun run outer', { module: 'server.js' }],
  ['npm run -s serve -- --port $PORT "a b"', { module: 'server.js', args: ['--port', '${NOMAD_PORT_http}', 'a b'] }],
  ['npx next start', { module: 'node_modules/next/cli.js' }],
  ['dotenv -e .env -- node server.js', { module: 'server.js', warnings: [expect.stringContaining('dotenv')] }],
  ['export A=1 && cd dist && node main.js', { module: 'dist/main.js', directory: 'dist', env: { A: '1' } }],
  ['node migrate.js && node server.js', { module: 'server.js' }],
  [
    'tsx --tsconfig a.json src/index.ts -v',
    {
      module: 'src/index.ts',
      args: ['-v'],
      env: { TSX_TSCONFIG_PATH: 'a.json' },
      loader: expect.stringMatching(/tsx.loader\.js$/),
      tools: [expect.stringMatching(/tsx$/)],
    },
  ],
  ['next start -p $PORT', { module: 'node_modules/next/cli.js', args: ['start', '-p', '${NOMAD_PORT_http}'] }],
])('the start script %j is understood', (start, entry) => {
  expect(find(start)).toMatchObject(entry);
});

test.each([
  ['node server.js | pino-pretty', 'needs a shell'],
  ['ts-node src/main.ts', 'neither node nor an installed dependency'],
  ['npm start', 'neither node nor an installed dependency'],
  ['npm run serve -w other', 'neither node nor an installed dependency'],
  ['bun src/index.ts', 'nodes run Node.js'],
  ['next dev', 'runs a development server'],
  ['node build/a.js', 'build/a.js, which does not exist'],
])('the start script %j needs -entry', (start, problem) => {
  expect(() => find(start)).toThrow(problem);
  expect(find(start, '', 'server.js').module).toBe('server.js');
});

test('a main that does not exist gives way to the usual names', () => {
  expect(find('', 'index.js').module).toBe('server.js');
});

test.each([
  [{ output: 'export' }, 'out/index.html'],
  [{}, 'node_modules/next/cli.js'],
])('after a build of Next.js with %j, a project that has once been exported runs %s', (config, module) => {
  const files = {
    'package.json': JSON.stringify({ scripts: { start: 'next start' }, dependencies: { next: '*' } }),
    'node_modules/next/package.json': '{ "bin": { "next": "cli.js" } }',
    'node_modules/next/cli.js': '',
    'out/index.html': '',
    '.next/required-server-files.json': JSON.stringify({ config }),
  };
  const project = readPackage(writeFiles(createTempDirectory(), files));
  expect(relative(project.directory, findEntryPoint(project, undefined, OPTIONS).module)).toBe(module);
});

test('an old export of Next.js is not deployed for want of a start script', () => {
  const files = {
    'package.json': JSON.stringify({ dependencies: { next: '*' } }),
    'out/index.html': '',
    '.next/required-server-files.json': JSON.stringify({ config: {} }),
  };
  const project = readPackage(writeFiles(createTempDirectory(), files));
  expect(() => findEntryPoint(project, undefined, OPTIONS)).toThrow('package.json has no start script');
});
