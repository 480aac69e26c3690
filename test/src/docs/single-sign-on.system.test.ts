import { afterAll, expect, test } from '@jest/globals';
import { eventually, OidcProvider, Program } from '@steppe/testing';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '../kit/cluster.js';
import { finished, steppePath } from '../kit/programs.js';
import { inSeconds } from '../login/login-api.js';
import { readSteps } from './page-steps.js';

const cluster = new Cluster({ hasAcl: true });
afterAll(() => cluster.stop());

test('the guide for single sign-on works as written', async () => {
  const home = cluster.directory;
  const server = cluster.addServer({ name: 'alder' });
  const provider = await OidcProvider.start();
  cluster.onStop(() => provider.stop());
  await cluster.start();
  await server.put('/v1/acl/policy/deploy', { Name: 'deploy', Rules: 'namespace "default" { policy = "write" }' });
  // The guide has the provider add this claim to its ID tokens.
  provider.editIdToken = (claims) => provider.sign({ ...claims, groups: ['engineering'] });
  for (const opener of ['xdg-open', 'open']) {
    writeFileSync(join(home, opener), '#!/bin/sh\nprintf %s "$1" > opened\n', { mode: 0o755 });
  }
  const commands = readSteps('docs/operating/single-sign-on.md')
    .flatMap((step) => step.commands)
    .map(({ line }) => line)
    .join('\n')
    .replaceAll(/https:\/\/(?:id|ci)\.example\.com/g, provider.issuer)
    .replace('from-the-provider', provider.clientSecret)
    // Other tests use the default port.
    .replace('login -save', '$& -oidc-callback-addr=localhost:0');
  const script = `cd "$XDG_CONFIG_HOME"; steppe() { "${process.execPath}" "${steppePath}" "$@"; }
${commands}
steppe acl token self`;
  const claims = { iss: provider.issuer, aud: 'steppe', repository: 'acme/shop', ref: 'refs/heads/main' };
  const environment = {
    PATH: `${home}:${process.env['PATH']}`,
    XDG_CONFIG_HOME: home,
    NOMAD_ADDR: server.url,
    NOMAD_TOKEN: server.token,
    CI_JWT: await provider.sign({ ...claims, exp: inSeconds(3_600) }),
  };
  const shell = new Program('/bin/sh', ['-ec', script], { runner: [], environment });
  await shell.waitFor('scope=openid+email&');
  const { url } = await eventually(() => provider.logIn(readFileSync(join(home, 'opened'), 'utf8')));
  await (await fetch(url)).text();
  expect(await finished(shell)).toEqual({
    code: 0,
    text: expect.stringMatching(/Successfully logged in via OIDC and sso[^]*alice@example\.com[^]*JWT-ci/),
  });
});
