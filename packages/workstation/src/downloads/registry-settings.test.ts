import { expect, test } from '@jest/globals';
import { createTempDirectory, writeFiles } from '@steppe/testing';
import { join } from 'node:path';
import { readPackage } from '../manifest.js';
import { readRegistrySettings } from './registry-settings.js';

function read(files: Readonly<Record<string, string>>) {
  const root = writeFiles(createTempDirectory(), {
    'package.json': '{ "workspaces": [] }',
    'app/package.json': '{}',
    ...files,
  });
  const environment = { HOME: join(root, 'home'), TOKEN: 'sesame' };
  return { root, settings: Object.fromEntries(readRegistrySettings(readPackage(join(root, 'app')), environment)) };
}

const LOGIN = '//a.test/npm/:_authToken=${TOKEN}\r\ncafile = ca.pem ; ours\nworkspaces=true\n';

test.each<[string, Record<string, string>]>([
  ['npm', { '.npmrc': `${LOGIN}@acme:registry=https://a.test/npm` }],
  [
    'pnpm',
    { 'pnpm-lock.yaml': '', '.npmrc': LOGIN, 'pnpm-workspace.yaml': 'registries: { "@acme": "https://a.test/npm" }' },
  ],
  ['Yarn 1', { 'yarn.lock': '', '.npmrc': LOGIN, '.yarnrc': '"@acme:registry" "https://a.test/npm"' }],
  [
    'Yarn 4',
    {
      'yarn.lock': '',
      'home/.yarnrc.yml': 'npmScopes: { acme: { npmAuthToken: "${UNSET:-sesame}" } }',
      '.yarnrc.yml': 'httpsCaFilePath: ca.pem\nnpmScopes: { acme: { npmRegistryServer: "https://a.test/npm" } }',
    },
  ],
  [
    'Bun',
    {
      'bun.lock': '',
      'bunfig.toml': '[install]\ncafile = "ca.pem"\nscopes.acme = { url = "https://a.test/npm", token = "$TOKEN" }',
    },
  ],
])('the scope, the token and the CA of a workspace of %s are found', (_, files) => {
  const { root, settings } = read(files);
  expect(settings).toEqual({
    '@acme:registry': 'https://a.test/npm',
    '//a.test/npm/:_authToken': 'sesame',
    cafile: join(root, 'ca.pem'),
  });
});

test('a syntax error quotes no token', () => {
  expect(() => read({ 'yarn.lock': '', '.yarnrc.yml': 'npmAuthToken: "sesame' })).toThrow(
    /yml cannot be read, or has a syntax error$/,
  );
});

test('a directory above the project counts only if it is a workspace', () => {
  expect(read({ 'package.json': '{}', '.npmrc': LOGIN }).settings).toEqual({});
});
