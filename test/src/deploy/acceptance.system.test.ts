// @needs real-time
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { createTempDirectory, eventually, skipUnless, writeFiles } from '@steppe/testing';
import { whyNoHosts } from '../docs/test-hosts.js';
import { writeExpressProject, writeExpressSource } from '../kit/express-project.js';
import { DEPLOY, InitCluster } from './init-cluster.js';

const cluster = new InitCluster();
const { reader } = cluster;
const project = createTempDirectory();
const reason = whyNoHosts();

skipUnless(
  describe,
  reason === undefined,
  reason ?? '',
)('an Express app on a cluster from init and join', () => {
  beforeAll(async () => {
    writeExpressProject(project);
    writeFiles(project, { '.env': 'PASSWORD=open-sesame' });
    await cluster.start({ hasThreeServers: true });
    await reader.on('workstation', `cd ${project}`);
    await cluster.joinClient('client-1');
  });
  afterAll(() => cluster.hosts.remove());

  test('is deployed with one command, which ends with its address', async () => {
    const output = await reader.on('workstation', `${DEPLOY} -env-file=.env -healthy-deadline=4m 2>&1`);
    const url = /running at:\n {2}(http:\S+)\n$/.exec(output)?.[1];
    expect(await reader.on('workstation', `env curl -sS ${url}/version ${url}/hello.txt`)).toBe('onehello');
    const listing = await cluster.steppe(`alloc exec -job shop sh -c 'id -un; ls -A . node_modules'`);
    expect(listing).toMatch(/^nobody\n[^]*\nexpress\n/);
    expect(listing).not.toMatch(/\.env|esbuild/);
  });

  test('is updated under load without a failed request', async () => {
    writeExpressSource(project, 'two');
    const outcomes = await cluster.underLoad('shop/version?delay=100', async () => {
      const output = await reader.on('workstation', `${DEPLOY} -verbose -address=https://10.0.0.11:4646`);
      expect(output).toMatch(/Skipping dependencies.*\nUploading app[^]*Version 1 is deployed/);
      await eventually(async () => expect(await cluster.steppe('job allocs shop')).toMatch(/stop +complete/));
    });
    expect(outcomes).toEqual(['one', 'two']);
  });

  test('is reverted after a broken release, whose error is shown', async () => {
    writeExpressSource(project, 'three', `throw new Error('the database is missing');`);
    const outcomes = await cluster.underLoad('shop/version?delay=100', async () => {
      const output = await reader.refused('workstation', DEPLOY);
      expect(output).toMatch(/stderr \| Error: the database is missing\n.*src\/server\.ts:2/);
      expect(output).toContain('The deployment of version 2 failed. The job was reverted to version 1.');
    });
    expect(outcomes).toEqual(['two']);
  });

  test('shows its hot function in a profile', async () => {
    await cluster.underLoad('shop/price', async () => {
      expect(await cluster.steppe('profile cpu -job shop -seconds=3')).toMatch(/priceBasket.*server\.ts/);
    });
  });

  test('moves to a new node after the server that took the upload is lost', async () => {
    await cluster.joinClient('client-2', '10.0.0.12');
    await reader.on('server-1', 'systemctl poweroff');
    const node = /^(\w+) .* client-1 /m.exec(await reader.on('workstation', 'steppe node status'))?.[1];
    await reader.on('workstation', `steppe node drain -enable -yes -detach ${node}`);
    await eventually(async () => {
      const address = /10\.0\.0\.22:\d+/.exec(await cluster.steppe('service info -healthy shop'))?.[0];
      expect(address).toBeDefined();
      expect(await reader.on('workstation', `env curl -sS ${address}/version ${address}/env`)).toMatch(
        /^two.*open-sesame/,
      );
    });
  });
});
