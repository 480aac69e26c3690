import { expect, test } from '@jest/globals';
import { createTempDirectory, writeFiles } from '@steppe/testing';
import { readPackage } from '#workstation';
import { readCommands } from './app-commands.js';
import { readPackageSettings } from './package-settings.js';

const project = (manifest: object, files: Record<string, string> = {}) =>
  readPackage(writeFiles(createTempDirectory(), { 'package.json': JSON.stringify(manifest), ...files }));

function read(scripts: object, { steppe = {}, Procfile = '', hasEntry = false } = {}) {
  const own = project({ scripts, steppe }, Procfile === '' ? {} : { Procfile });
  const commands = readCommands(own, readPackageSettings(own, undefined), { hasEntry });
  return { ...commands, web: commands.start?.steps.at(-1)?.text, built: commands.buildSteps.map(({ text }) => text) };
}

test.each([
  [{ start: 'knex migrate:latest && node a.js' }, { release: ['knex migrate:latest'], built: [] }],
  [
    { start: 'npm run db; node a.js', db: 'A=1 migrate "x && y"', predb: 'wait', postdb: 'seed' },
    { release: ['wait', 'A=1 migrate "x && y"', 'seed'] },
  ],
  [{ start: 'a && b || true && node a.js' }, { release: ['a', '(b || true)'] }],
  [{ prestart: 'migrate || true', start: 'node a.js' }, { release: ['migrate || true'] }],
  [
    { start: 'npm run build && node a.js', build: 'tsc' },
    { release: [], built: [] },
  ],
  [
    { start: 'prisma generate && cp -r a b && prisma migrate deploy && node a.js' },
    { built: ['prisma generate', 'cp -r a b'], release: ['prisma migrate deploy'] },
  ],
  [{ start: 'export A=1 && cd db && migrate && node a.js' }, { release: ['(export A=1 && cd db && migrate)'] }],
])('no part of %j is lost', (scripts, expected) => {
  expect(read(scripts)).toMatchObject({ web: 'node a.js', ...expected });
});

test('a part that becomes the pre-deploy step gets a warning about its files, until the settings name it', () => {
  const scripts = { prestart: 'node generate.js', start: 'node a.js' };
  expect(read(scripts).warnings).toEqual([expect.stringMatching(/"prestart" runs as the pre-deploy step.*"build"/)]);
  expect(read(scripts, { steppe: { release: 'node generate.js' } })).toMatchObject({
    release: ['node generate.js'],
    warnings: [],
  });
});

test('a directory is made where its volume is', () => {
  const scripts = { start: 'mkdir -p ./data/images && mkdir database && node a.js' };
  expect(read(scripts, { steppe: { volumes: { data: 'data' } } })).toMatchObject({
    release: ['mkdir -p ./data/images'],
    built: ['mkdir -p ./data/images', 'mkdir database'],
    warnings: [],
  });
});

test('with an entry point, a step that does not run is named', () => {
  expect(read({ start: 'reset-db && node a.js' }, { hasEntry: true })).toMatchObject({
    release: [],
    warnings: [expect.stringContaining('`reset-db`')],
  });
});

const Procfile = '\uFEFF# Heroku\r\nrelease: migrate\r\nweb: node web.js\r\nmail: node mail.js --at 1:00\r\n';

test('an app follows its Procfile, below its settings', () => {
  expect(read({ start: 'node dev.js' }, { Procfile, steppe: { release: 'other' } })).toMatchObject({
    web: 'node web.js',
    release: ['other'],
    workers: [{ name: 'mail', run: 'node mail.js --at 1:00' }],
  });
  expect(read({}, { Procfile: 'worker: node a.js' })).toMatchObject({ hasWeb: false });
  expect(read({ start: 'node a.js' }, { Procfile: 'worker: npm start' })).toMatchObject({ hasWeb: false });
  expect(read({ start: 'node b.js' }, { Procfile: 'worker: node a.js' })).toMatchObject({ web: 'node b.js' });
  expect(() => read({}, { Procfile: 'web: a\nnode b.js' })).toThrow('Procfile, line 2');
});

test.each([
  [{ procesess: {} }, 'steppe.procesess is not a setting; did you mean processes?'],
  [{ cron: { a: { run: 'x' } } }, 'steppe.cron.a.at is missing'],
  [{ processes: { a: { run: 'x', cuont: 2 } } }, 'steppe.processes.a.cuont is not a setting'],
  [{ targets: { staging: { memory: '1' } } }, 'steppe.targets.staging.memory must be a whole number of at least 64'],
  [{ domain: 'a.com`) || Host(`b.com' }, 'steppe.domain must be a host name'],
  [{ volumes: { a: '../b' } }, 'steppe.volumes.a must be an absolute path'],
  [[], 'steppe must be an object'],
  [{ targets: { a: { volumes: ['data'] } } }, 'steppe.targets.a.volumes must be an object'],
  [{ cron: { a: { at: 'every day', run: 'x' } } }, 'steppe.cron.a: Invalid cron spec'],
  [{ cron: { a: { at: '@daily', run: 'x', timeZone: 'Mars/X' } } }, 'steppe.cron.a: Invalid time zone'],
])('the settings %j are refused', (steppe, message) => {
  expect(() => readPackageSettings(project({ steppe }), undefined)).toThrow(message);
});

test('a target has the settings of the project, but not its name or domain', () => {
  const own = project({
    steppe: { name: 'a', domain: 'a.com', count: 3, memory: 512, targets: { staging: { count: 1 } } },
  });
  expect(readPackageSettings(own, 'staging')).toEqual({ count: 1, memory: 512 });
  expect(() => readPackageSettings(own, 'test')).toThrow('no target "test" under steppe.targets; it has staging');
});

test.each([
  [{ processes: { web: 'node a.js' } }, 'not one of "processes"'],
  [{ web: false }, 'needs "processes" or "cron"'],
])('the settings %j are refused', (steppe, text) => {
  expect(() => read({}, { steppe })).toThrow(text);
});
