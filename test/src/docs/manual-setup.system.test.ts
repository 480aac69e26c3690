// @needs real-time
import { afterAll, beforeAll, describe, test } from '@jest/globals';
import { skipUnless } from '@steppe/testing';
import { ADDRESSES, PageReader } from './page-reader.js';
import { readSteps, type Step } from './page-steps.js';
import { TestHosts, whyNoHosts } from './test-hosts.js';

const reason = whyNoHosts();

skipUnless(
  describe,
  reason === undefined,
  reason ?? '',
)('on five hosts and a workstation', () => {
  const hosts = new TestHosts();
  const reader = new PageReader(hosts);
  const guide = readSteps('docs/operating/certificates.md');
  const section = (title: string): readonly Step[] => guide.filter(({ heading }) => heading === title);

  beforeAll(async () => {
    await hosts.create(ADDRESSES);
    await reader.on('workstation', 'mkdir ~/steppe; cp -r /run/shared/packaging ~/steppe');
  });
  afterAll(() => hosts.remove());

  test('the files that the manual shows make a cluster', () =>
    reader.follow(readSteps('docs/operating/manual-setup.md')));

  test('the guide to certificates replaces that cluster’s CA, certificates and cluster key', async () => {
    const deploy = section('Deploying certificates');
    const change = section('Changing the CA');
    await reader.follow([...change.slice(0, 1), ...deploy]);
    await reader.follow([...section('Renewing certificates'), ...deploy]);
    await reader.follow([...change.slice(1), ...deploy]);
    await reader.follow([...section('Checking expiry'), ...section('Rotating the cluster key')]);

    // Only new connections prove that the others accept the new credentials. Without a keyring, the server uses `encrypt`.
    await reader.on('server-3', 'rm /var/lib/steppe/server/serf.keyring');
    for (const name of ['server-3', 'client-2']) {
      await reader.on(name, 'systemctl poweroff');
      await reader.boot(name);
    }
    await reader.on(
      'workstation',
      'steppe node status -address=https://10.0.0.22:4646 -tls-server-name=client.global.nomad',
    );
    await reader.on('workstation', "steppe server members -address=https://10.0.0.13:4646 -t '{{ len . }}'", '3');
    await reader.on('workstation', 'steppe operator autopilot health', 'Healthy: true', 'FailureTolerance: 1');
  });
});
