import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { HAS_ETCD } from '@steppe/state/testing';
import { eventually, skipUnless } from '@steppe/testing';
import { existsSync } from 'node:fs';
import type { Command, Step } from './page-steps.js';
import { stableLines, stepsOf } from './page-steps.js';
import type { Host } from './test-hosts.js';
import { canCreateHosts, TestHosts } from './test-hosts.js';

const WITHIN_MS = 120_000;
jest.setTimeout(5 * WITHIN_MS);

const ADDRESSES = {
  workstation: '10.0.0.2',
  'server-1': '10.0.0.11',
  'server-2': '10.0.0.12',
  'server-3': '10.0.0.13',
  'client-1': '10.0.0.21',
  'client-2': '10.0.0.22',
};

const hosts = new TestHosts();

function named(machines: string | undefined): readonly Host[] {
  const role = machines?.replace(/^each /, '');
  const found = hosts.all.filter(({ name }) => name === role || name.startsWith(`${role}-`));
  if (found.length === 0) throw new Error(`a block must say on which machine it runs, but says: ${machines}`);
  return found;
}

/** Runs a command, and expects the output that the page shows. */
async function run(host: Host, { line, output }: Command): Promise<void> {
  if (line === 'systemctl poweroff') return host.powerOff();
  const attempt = async (): Promise<void> => {
    const result = await host.run(line);
    // An attempt that a change of leader has interrupted may have succeeded. The next command checks the token.
    if (result.output.includes('ACL bootstrap already done')) return;
    const lines = stableLines(result.output.split('\n'));
    const isAsShown = stableLines(output).every((shown) => lines.includes(shown));
    const shouldFail = output[0]?.startsWith('Error') ?? false;
    if (!isAsShown || (result.code !== 0) !== shouldFail)
      throw new Error(`${host.name}$ ${line}\n${result.output}\nexit code: ${result.code}`);
  };
  // A reader repeats a request while the cluster elects a leader or starts a task.
  return /^(?:curl|steppe (?!tls))/.test(line) ? eventually(WITHIN_MS, attempt) : attempt();
}

async function follow(steps: readonly Step[]): Promise<void> {
  expect(steps).not.toEqual([]);
  for (const { machines, commands } of steps) {
    await Promise.all(
      named(machines).map(async (host) => {
        for (const command of commands) await run(host, command);
      }),
    );
  }
}

const on = (machines: string, line: string, ...output: readonly string[]): Promise<void> =>
  follow([{ heading: '', machines, commands: [{ line, output }] }]);

async function boot(name: string): Promise<void> {
  await Promise.all(named(name).map((host) => host.powerOn()));
  await on(name, 'systemctl boot');
}

function missing(): string | undefined {
  if (!HAS_ETCD) return 'etcd is not installed';
  if (!['/usr/bin/node', '/usr/local/bin/node'].some((path) => existsSync(path)))
    return 'node is not installed in /usr';
  return canCreateHosts() ? undefined : 'needs root and namespaces';
}

const reason = missing();

skipUnless(
  describe,
  reason === undefined,
  reason ?? '',
)('on five hosts and a workstation', () => {
  const tutorial = stepsOf('docs/start/secure-cluster.md');
  const guide = stepsOf('docs/operating/certificates.md');
  const section = (title: string): readonly Step[] => guide.filter(({ heading }) => heading === title);

  beforeAll(async () => {
    await hosts.create(ADDRESSES);
    await on('workstation', 'mkdir ~/steppe; cp -r /run/shared/packaging ~/steppe');
  });
  afterAll(() => hosts.remove());

  test('the tutorial builds a cluster that runs a job and survives the loss of a server', async () => {
    await follow(tutorial.slice(0, -1));
    await boot('server-1');
    await follow(tutorial.slice(-1));
    await on('workstation', 'curl -fsS --cacert ca.pem https://10.0.0.11:4646/ui/', '<!doctype html>');
  });

  test('the guide to certificates replaces that cluster’s CA, certificates and cluster key', async () => {
    const deploy = section('Deploying certificates');
    const change = section('Changing the CA');
    await follow([...change.slice(0, 1), ...deploy]);
    await follow([...section('Renewing certificates'), ...deploy]);
    await follow([...change.slice(1), ...deploy]);
    await follow([...section('Checking expiry'), ...section('Rotating the cluster key')]);

    // Only new connections prove that the others accept the new credentials. Without a keyring, the server uses `encrypt`.
    await on('server-3', 'rm /var/lib/steppe/server/serf.keyring');
    for (const name of ['server-3', 'client-2']) {
      await on(name, 'systemctl poweroff');
      await boot(name);
    }
    await on('workstation', 'steppe node status -address=https://10.0.0.22:4646 -tls-server-name=client.global.nomad');
    await on('workstation', "steppe server members -address=https://10.0.0.13:4646 -t '{{ len . }}'", '3');
    await follow(tutorial.slice(-1));
  });
});
