import { expect, test } from '@jest/globals';
import { closedPort, createTempDirectory, PackageRegistry, writeFiles } from '@steppe/testing';
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { readPackage } from '../manifest.js';
import { packageFetcher, type FetchPackage } from './package-archive.js';

function fetcherOf(files: Readonly<Record<string, string>>, HOME = createTempDirectory()): FetchPackage {
  const manifest = JSON.stringify({ devEngines: { packageManager: { name: 'pnpm' } } });
  const project = readPackage(writeFiles(createTempDirectory(), { 'package.json': manifest, ...files }));
  return packageFetcher(project, { environment: { HOME, PATH: process.env['PATH'] }, report: () => undefined });
}

test('a package comes with the settings of the user, and then from the cache while that is intact', async () => {
  const registry = await new PackageRegistry().start();
  registry.publish('a');
  const archive = registry.files.get('/a.tgz');
  const home = writeFiles(createTempDirectory(), { '.npmrc': registry.npmrc });
  const fetchPackage = fetcherOf({}, home);
  expect(await fetchPackage('alias', 'npm:a@^1')).toEqual(archive);
  const cache = join(home, '.cache/steppe/packages');
  writeFiles(cache, { [readdirSync(cache).find((name) => name.endsWith('.tgz')) ?? '']: 'cut' });
  expect(await fetchPackage('a', '^1')).toEqual(archive);
  registry.files.clear();
  expect(await fetchPackage('a', '^1')).toEqual(archive);
  await expect(fetchPackage('a', 'file:../a')).rejects.toThrow('not a version in a registry');
});

test('the checksums of the lockfile and of the registry are verified', async () => {
  const registry = await new PackageRegistry().start();
  registry.publish('a');
  const lock = JSON.stringify({
    packages: { 'node_modules/a': { version: '1.0.0', integrity: registry.publish('b') } },
  });
  const fetchPackage = fetcherOf({ '.npmrc': registry.npmrc, 'package-lock.json': lock });
  await expect(fetchPackage('a', '1.0.0')).rejects.toThrow('not the one in the lockfile');
  registry.files.set('/b.tgz', registry.files.get('/a.tgz') ?? '');
  await expect(fetchPackage('b', '1.0.0')).rejects.toThrow('integrity');
});

test("Yarn's proxy and token are used", async () => {
  const registry = await new PackageRegistry().start();
  const proxy = registry.url;
  registry.url = `http://${await closedPort()}/`;
  registry.publish('a');
  const settings = `npmRegistryServer: ${registry.url}\nnpmAuthToken: sesame\nhttpProxy: ${proxy}`;
  expect(await fetcherOf({ 'yarn.lock': '', '.yarnrc.yml': settings })('a', '1.0.0')).toEqual(
    registry.files.get('/a.tgz'),
  );
});

test("the project's CA is trusted", async () => {
  const cwd = createTempDirectory();
  const request =
    'req -x509 -newkey rsa:2048 -nodes -keyout key -out cert -subj /CN=a -addext subjectAltName=IP:127.0.0.1';
  execFileSync('openssl', request.split(' '), { cwd, stdio: 'ignore' });
  const [key, cert = ''] = ['key', 'cert'].map((name) => readFileSync(join(cwd, name), 'utf8'));
  const registry = await new PackageRegistry().start({ tls: { key, cert } });
  registry.publish('a');
  await expect(fetcherOf({ '.npmrc': registry.npmrc })('a', '1')).rejects.toThrow('certificate');
  for (const line of ['cafile=ca.pem', `ca[]=${JSON.stringify(cert)}`])
    expect(await fetcherOf({ '.npmrc': registry.npmrc + line, 'ca.pem': cert })('a', '1')).toEqual(
      registry.files.get('/a.tgz'),
    );
});
