// @needs real-time
// @needs registry
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { createTempDirectory, skipUnless } from '@steppe/testing';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { buildRelease } from '../upgrade/releases.js';
import { ACME_FLAGS, IngressCluster, whyNoIngress } from './ingress-cluster.js';

const cluster = new IngressCluster();
const reason = process.env['STEPPE_TEST_UPGRADE'] === '1' ? whyNoIngress() : 'needs STEPPE_TEST_UPGRADE=1';
const bundle = createTempDirectory();
const OLD = `node ${bundle}/main.mjs`;
const domainsOf = (...names: string[]) => ({ checkPath: '', domain: names.map((name) => `${name}.example.com`) });

skipUnless(
  describe,
  reason === undefined,
  reason ?? '',
)('an ingress and apps of 0.4.0', () => {
  beforeAll(async () => {
    cpSync(join(buildRelease('c4a3c6ba'), 'apps/server/dist/bundle'), bundle, { recursive: true });
    await cluster.start();
    await Promise.all([cluster.joinClient('client-1'), cluster.startPebble()]);
    await cluster.point('10.0.0.21', 'shop', 'www', 'blog', 'new');
    await Promise.all([
      cluster.run(`${OLD} ingress enable ${ACME_FLAGS}`),
      cluster.deploy('shop', 'one', domainsOf('shop', 'www'), `${OLD} deploy`),
      cluster.deploy('blog', 'one', { count: 2, ...domainsOf('blog') }, `${OLD} deploy`),
    ]);
    await Promise.all(['shop', 'blog'].map((name) => cluster.untilVisit(name, 'one')));
  }, 1_800_000);
  afterAll(() => cluster.hosts.remove());

  test('serve through a deployment of today with another domain and sticky sessions', async () => {
    expect(
      await cluster.during('blog', () => cluster.deploy('blog', 'two', { sticky: true, ...domainsOf('blog', 'new') })),
    ).toEqual(['one', 'two']);
    await cluster.untilVisit('new', /set-cookie: steppe_instance/, '-i');
  });

  test('are updated by the remedy of doctor, which keeps the certificates', async () => {
    const read = () =>
      Promise.all([
        ...['shop', 'www', 'blog', 'new'].map((name) => cluster.readCertificate(name)),
        cluster.countOrders(),
      ]);
    const before = await read();
    const [, remedy = ''] = /no controller[^`]+`steppe ([^`]+)`/.exec(await cluster.steppe('doctor || true')) ?? [];
    expect(await cluster.steppe(remedy.replaceAll(/\s+/g, ' '))).not.toMatch(/Warning: (?!Traefik \S+ has known)/);
    expect([await cluster.visit('www'), await cluster.visit('new'), await read()]).toEqual(['one', 'two', before]);
    expect(await cluster.steppe('doctor || true')).not.toContain('jobs.domains');
  });
});
