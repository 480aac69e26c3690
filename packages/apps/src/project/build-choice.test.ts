import { expect, test } from '@jest/globals';
import { createTempDirectory, writeFiles } from '@steppe/testing';
import { utimesSync } from 'node:fs';
import { join, relative } from 'node:path';
import { readPackage } from '#workstation';
import { TERMS } from '../terms.js';
import { readCommands } from './app-commands.js';
import { findEntryPoint } from './entry-point.js';
import { readPackageSettings } from './package-settings.js';

const COMMANDS: Record<string, string> = { '@angular/cli': 'ng', '@11ty/eleventy': 'eleventy' };

interface Options {
  /** A development dependency. */
  readonly tool?: string;
  readonly files?: Record<string, string>;
  readonly steppe?: object;
}

function read(scripts: object, { tool = 'other', files = {}, steppe = {} }: Options = {}) {
  const directory = writeFiles(createTempDirectory(), {
    'package.json': JSON.stringify({ scripts, steppe, devDependencies: { [tool]: '*' } }),
    [`node_modules/${tool}/package.json`]: JSON.stringify({
      bin: { [COMMANDS[tool] ?? tool]: `${COMMANDS[tool] ?? tool}.js` },
    }),
    [`node_modules/${tool}/${COMMANDS[tool] ?? tool}.js`]: '',
    'a.js': '',
    ...files,
  });
  for (const [file, text] of Object.entries(files)) if (text === 'stale') utimesSync(join(directory, file), 1, 1);
  const project = readPackage(directory);
  const choice = { hasEntry: false };
  const commands = readCommands(project, readPackageSettings(project, undefined), choice);
  const entry = findEntryPoint(project, undefined, { ...commands, ...choice, terms: TERMS.command });
  return {
    ...commands,
    module: relative(project.directory, entry.module),
    warnings: [...commands.buildWarnings, ...commands.warnings, ...entry.warnings],
  };
}

const saying = (...texts: readonly string[]) => texts.map((text) => expect.stringContaining(text));
const HEROKU = { start: 'node a.js', build: 'tsc', 'heroku-postbuild': 'npm run build && pages' };

test.each<[object, Options, unknown, string[]]>([
  [{}, {}, { script: 'heroku-postbuild' }, []],
  [{ 'heroku-postbuild': 'pages' }, {}, { script: 'heroku-postbuild' }, ['"build" is not run']],
  [{ 'heroku-postbuild': 'run-s build pages' }, {}, { script: 'heroku-postbuild' }, []],
  [{ 'heroku-prebuild': 'keys' }, {}, { script: 'heroku-postbuild' }, ['"heroku-prebuild" is not run']],
  [{}, { steppe: { build: 'make' } }, { line: 'make' }, []],
  [{}, { steppe: { build: false } }, false, []],
  [{ build: '', 'heroku-postbuild': '', 'build:prod': 'tsc' }, {}, undefined, ['"build:prod" is not run']],
])('a project from Heroku with %j and %j is built by %j', (scripts, options, build, warnings) => {
  expect(read({ ...HEROKU, ...scripts }, options)).toMatchObject({ build, warnings: saying(...warnings) });
});

test('a build that the start script calls runs once, on this machine', () => {
  const scripts = { ...HEROKU, build: 'bundle', start: 'npm run build && node a.js' };
  expect(read(scripts)).toMatchObject({ buildSteps: [], release: [] });
  expect(read({ ...scripts, 'heroku-postbuild': 'pages' })).toMatchObject({
    buildSteps: [{ text: 'bundle' }],
    release: [],
    warnings: [],
  });
});

test.each([
  ['application', undefined, 'dist/shop/browser/index.html'],
  ['application', undefined, 'dist/shop/server/server.mjs'],
  ['application', 'www', 'www/browser/index.html'],
  ['application', { base: 'www', browser: '' }, 'www/index.html'],
  ['browser', 'www', 'www/index.html'],
])("Angular's builder %s with the output %j runs %s", (builder, outputPath, module) => {
  const build = { builder: `@angular/build:${builder}`, options: { outputPath } };
  const projects = { parts: { projectType: 'library' }, shop: { projectType: 'application', architect: { build } } };
  const files = { 'angular.json': JSON.stringify({ projects }), [module]: '' };
  expect(read({ start: 'ng serve', build: 'ng build' }, { tool: '@angular/cli', files })).toMatchObject({
    module,
    warnings: [],
  });
});

const DOCS = { 'docs:dev': 'vitepress dev docs', 'docs:build': 'vitepress build docs' };

test.each([
  ['vitepress', DOCS, { script: 'docs:build' }, 'docs/.vitepress/dist'],
  ['vitepress', { build: 'vitepress build --outDir www' }, { script: 'build' }, 'www'],
  ['vitepress', { start: 'vitepress dev a' }, { line: 'vitepress build "a"' }, 'a/.vitepress/dist'],
  ['@11ty/eleventy', { start: 'npx @11ty/eleventy --serve' }, { line: 'eleventy' }, '_site'],
  ['@11ty/eleventy', { start: 'eleventy --serve', build: 'eleventy' }, { script: 'build' }, 'dist'],
  ['@11ty/eleventy', { build: 'eleventy --output=www' }, { script: 'build' }, 'www'],
])('%s with %j is built by %j into %s', (tool, scripts, build, site) => {
  const module = `${site}/index.html`;
  expect(read(scripts, { tool, files: { '_site/index.html': 'stale', [module]: '' } })).toMatchObject({
    build,
    module,
    warnings: [],
  });
});

test.each([{}, { start: 'node server.js' }])('a server with %j is not taken for its manual', (scripts) => {
  const files = { 'server.js': '', 'docs/.vitepress/dist/index.html': '' };
  expect(read({ ...DOCS, ...scripts }, { tool: 'vitepress', files })).toMatchObject({
    framework: undefined,
    build: undefined,
    module: 'server.js',
  });
});

test('an app never gets the development server of a site builder', () => {
  const [scripts, tool] = [{ start: 'npx @11ty/eleventy --serve' }, '@11ty/eleventy'];
  expect(() => read(scripts, { tool })).toThrow('the directory of the built site');
});

test.each([
  ['turbo', 'turbo run start', ['a launcher']],
  ['webpack', 'webpack serve', [', a development server']],
  ['vite', 'vite preview', [', a development server']],
  ['vite', 'node node_modules/vite/vite.js', [', a development server']],
  ['nodemon', 'nodemon -e js a.js', [', a development server']],
  ['unknown', 'unknown start', ['may be a development server']],
  ['other', 'node a.js serve --hmr', ['may be a development server']],
  ['other', 'NODE_ENV=development node a.js', ['with NODE_ENV']],
  ['nodemon', 'nodemon a.js', []],
  ['serve', 'serve -s dist', []],
  ['other', 'node a.js # --watch', []],
])('with %s, `%s` gets the warnings %j, also as a worker', (tool, line, warnings) => {
  expect(read({ start: line }, { tool }).warnings).toEqual(saying(...warnings));
  expect(read({ start: 'node a.js' }, { tool, steppe: { processes: { mail: line } } }).warnings).toEqual(
    saying(...warnings),
  );
});
