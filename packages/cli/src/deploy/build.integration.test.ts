import { expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { existsSync, writeFileSync } from 'node:fs';
import { denied, refusal, Shop, VALUES, VITE } from '../testing/shop.js';

const MANIFEST = { ...VITE, scripts: { build: 'any' } };
const FILE = 'URL=live\nURL_2=live\nSAME=same\nVITE_A=live\nNODE_ENV=live\nTAR_OPTIONS=live';
const tools = createTempDirectory();
writeFileSync(
  `${tools}/npm`,
  '#!/bin/sh\necho "$* got $URL,$URL_2,$VITE_A,$NODE_ENV,$TAR_OPTIONS."; [ -z "$ALL" ] || env; exit ${CODE:-0}\n',
  { mode: 0o755 },
);

async function create(settings: object = {}, manifest: object = MANIFEST): Promise<Shop> {
  const shop = await Shop.create(settings, manifest);
  Object.assign(shop.environment, { PATH: `${tools}:/usr/bin:/bin`, URL: 'test', SAME: 'same' });
  return shop;
}

test.each([
  [{}, 'test,,live,,', ['not the app\'s NODE_ENV, TAR_OPTIONS, URL, URL_2. List all that it needs in "buildEnv"']],
  [{ buildEnv: ['*'] }, 'live,live,live,live,', ["gets the app's URL instead"]],
  [{ buildEnv: ['VITE_*', 'TAR_*'] }, 'test,,live,,', []],
  [{ buildEnv: ['URL', 'VITE_A', 'TAR_OPTIONS'] }, 'live,,live,,live', ["gets the app's URL instead"]],
  [{ buildEnv: [] }, 'test,,,,', ["does not get the app's VITE_A."]],
])('with %j, the build gets %s of new and of stored values', async (settings, seen, warnings) => {
  const shop = await create(settings);
  const first = await shop.succeed('deploy -env-file=-', FILE);
  const second = await shop.succeed('deploy');
  for (const { error } of [first, second]) {
    expect(error).toContain(`run build got ${seen}.`);
    expect(error.match(/Warning: the build.*/g) ?? []).toEqual(warnings.map((text) => expect.stringContaining(text)));
  }
});

test('values that control the tools of this machine stay out of the build', async () => {
  const names = `PATH HOME SHELL ENV IFS CDPATH PS4 SHELLOPTS COMSPEC PATHEXT TMPDIR TMP TEMP CC CXX PREFIX ZDOTDIR MAKEFLAGS JAVA_TOOL_OPTIONS
    NODE_OPTIONS npm_config_script_shell PNPM_HOME YARN_RC BUN_INSTALL COREPACK_HOME LD_X DYLD_X BASH_ENV GIT_CONFIG GIT_SSH GIT_EXEC_PATH
    GIT_DIR GIT_EXTERNAL_DIFF GIT_ASKPASS GIT_PROXY_COMMAND XDG_DATA_HOME SSL_CERT_FILE OPENSSL_CONF PYTHONPATH PERL5OPT NAPI_X NOMAD_ADDR
    STEPPE_TOKEN https_proxy A_BINARY ESBUILD_BINARY_PATH A_LIBRARY A_MIRROR BASE_PATH`;
  const shop = await create({ buildEnv: ['*'] });
  shop.environment['ALL'] = '1';
  const { error } = await shop.succeed(
    'deploy -verbose -env-file=-',
    names
      .split(/\s+/)
      .map((name) => `${name}=stored`)
      .join('\n'),
  );
  expect(error.split('\n').filter((line) => line.endsWith('=stored'))).toEqual(['BASE_PATH=stored']);
});

test('after a failed build nothing is stored, and -skip-build runs none', async () => {
  const shop = await create();
  shop.environment['CODE'] = '3';
  expect(await shop.run('deploy -env-file=-', FILE)).toMatchObject(refusal('failed with exit code 3'));
  shop.environment['PATH'] = shop.directory;
  expect(await shop.write({ 'yarn.lock': '' }).run('deploy')).toMatchObject(refusal('Cannot run npm'));
  expect((await shop.succeed('deploy -skip-build -env-file=-', FILE)).error).not.toContain('the build');
  expect((await shop.configure({}).succeed('deploy')).error).not.toContain('the build');
});

test('a token that may not read the values builds without them, and the app keeps them', async () => {
  const shop = await create();
  await shop.succeed('deploy -env-file=-', 'URL=live');
  shop.intercept[`GET /v1/var/${VALUES}`] = denied;
  expect((await shop.succeed('deploy')).error).toMatch(/the build lacks the stored values[^]*got test,/);
  expect(await shop.values()).toEqual({ URL: 'live' });
});

test('a command of the start script that writes files runs here', async () => {
  const shop = await create({}, { scripts: { start: 'mkdir made && node server.js' } });
  await shop.succeed('deploy');
  expect(existsSync(`${shop.directory}/made`)).toBe(true);
});
