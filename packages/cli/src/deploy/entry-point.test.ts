import { expect, test } from '@jest/globals';
import { createTempDirectory, writeFiles } from '@steppe/testing';
import { relative } from 'node:path';
import { findEntryPoint } from './entry-point.js';
import { readPackage } from './packages.js';

const directory = writeFiles(createTempDirectory(), {
  'server.js': '',
  'dist/main.js': '',
  'node_modules/next/package.json': '{ "bin": { "next": "cli.js" } }',
  'node_modules/next/cli.js': '',
});

function find(start: string, main = 'dist/main.js', given?: string) {
  const manifest = { main, scripts: { start, serve: 'node server' }, dependencies: { next: '*' } };
  const project = readPackage(writeFiles(directory, { 'package.json': `\uFEFF${JSON.stringify(manifest)}` }));
  const entry = findEntryPoint(project, given);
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
  ['next start -p $PORT', { module: 'node_modules/next/cli.js', args: ['start', '-p', '${NOMAD_PORT_http}'] }],
])('the start script %j is understood', (start, entry) => {
  expect(find(start)).toMatchObject(entry);
});

test.each([
  ['node migrate.js && node server.js', 'needs a shell'],
  ['ts-node src/main.ts', 'neither node nor a production dependency'],
  ['npm start', 'neither node nor a production dependency'],
  ['node build/a.js', 'build/a.js, which does not exist'],
])('the start script %j needs -entry', (start, problem) => {
  expect(() => find(start)).toThrow(problem);
  expect(find(start, '', 'server.js').module).toBe('server.js');
});

test('a main that does not exist gives way to the usual names', () => {
  expect(find('', 'index.js').module).toBe('server.js');
});
