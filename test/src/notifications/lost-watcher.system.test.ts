// @needs real-time
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { eventually, skipUnless } from '@steppe/testing';
import { InitCluster } from '../deploy/init-cluster.js';
import { whyNoHosts } from '../docs/test-hosts.js';
import { hastenWatcher } from './hasten-watcher.js';

const cluster = new InitCluster();
const { reader } = cluster;
const reason = whyNoHosts();

const RECEIVER = `require('http').createServer((request, response) =>
  request.on('data', (chunk) => process.stdout.write(chunk)).on('end', () => (console.log(), response.end()))).listen(8080)`;

interface Message {
  readonly Began: readonly { readonly ID: string; readonly Subject: string }[];
  readonly Ended: Message['Began'];
}

async function told(list: keyof Message): Promise<readonly string[]> {
  const lines = (await reader.on('workstation', 'cat /run/messages')).split('\n').filter(Boolean);
  return lines.flatMap((line) => (JSON.parse(line) as Message)[list].map(({ ID, Subject }) => `${ID} ${Subject}`));
}

const status = async (): Promise<{ Node: string; StandbyNode: string; Findings: unknown[] }> =>
  JSON.parse(await cluster.steppe('notifications status -json'));

skipUnless(
  describe,
  reason === undefined,
  reason ?? '',
)('a watcher that is lost together with the leader', () => {
  let lost = '';

  beforeAll(async () => {
    await cluster.start({ hasThreeServers: true });
    hastenWatcher(cluster.hosts);
    await reader.on('workstation', `(setsid node -e "${RECEIVER}" > /run/messages 2> /run/receiver.log &)`);
    for (const name of ['client-1', 'server-1', 'server-2'])
      await cluster.joinClient(name, '-http-port=4656 10.0.0.11');
  });
  afterAll(() => cluster.hosts.remove());

  test('has a standby on the machine of another server', async () => {
    await cluster.steppe('notifications enable -webhook=http://10.0.0.2:8080/');
    await eventually(async () => {
      const { Node, StandbyNode } = await status();
      expect([Node, StandbyNode].toSorted()).toEqual(['server-1', 'server-2']);
    });
    await reader.on('workstation', 'steppe var get -namespace=steppe-notifications watcher/state');
    lost = (await status()).Node;
  });

  test('is reported before the servers replace it', async () => {
    await reader.on(
      'workstation',
      `steppe operator raft transfer-leadership -peer-address=10.0.0.1${lost.at(-1)}:4647`,
    );
    await reader.on(lost, 'systemctl poweroff');
    await eventually(async () => expect(await told('Began')).toContainEqual(expect.stringContaining(`node ${lost}`)));
  });

  test('repeats nothing when it returns', async () => {
    await reader.powerOn(lost);
    await cluster.steppe('start', lost);
    await eventually(async () => expect((await told('Ended')).toSorted()).toEqual((await told('Began')).toSorted()));
    expect(new Set(await told('Began')).size).toBe((await told('Began')).length);
  });
});
