// @needs real-time
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { EtcdCluster, HAS_ETCD } from '@steppe/state/testing';
import { FakeConsul, hasVault, ownLoopbackNetwork, skipUnless, VaultServer } from '@steppe/testing';
import { OtlpReceiver } from '../otlp/otlp-receiver.js';
import { SecretsProxy } from '../vault/secrets-proxy.js';
import { repeatAll, type Activities } from './activity.js';
import { startChecks, startConsulChecks } from './checks.js';
import { startDiscovery } from './discovery.js';
import { findLeaks } from './find-leaks.js';
import { startJobs } from './jobs.js';
import { ProbedRegion } from './probed-region.js';
import { startRenewals, startVaultRenewals } from './renewals.js';
import { reconnects, startRequests } from './requests.js';
import { startVolumes } from './volumes.js';

// A round takes about 20 seconds, and several times as long on an overloaded machine.
jest.setTimeout(1_800_000);

/** The least number of times that each activity happens in a round. */
const REPETITIONS = 12;
/** Activities that take a second or more run this many times side by side. */
const COPIES = 6;

let region: ProbedRegion;
beforeEach(() => {
  region = new ProbedRegion();
});
afterEach(() => region.cluster.stop());

/**
 * Heap snapshots cost more than the work between them, so activities share a region wherever their settings allow it.
 * @param phases - take turns in each round, for activities that would disturb each other
 */
const findActivityLeaks = (phases: readonly Activities[], processes = region.processes()): Promise<readonly string[]> =>
  findLeaks(processes, REPETITIONS, async (times) => {
    for (const activities of phases) await repeatAll(activities, times);
  });

test('checks, heartbeats, renders and renewals retain nothing', async () => {
  await region.start();
  const activities = { ...(await startRenewals(region, COPIES)), ...(await startChecks(region, COPIES / 2)) };
  expect(await findActivityLeaks([activities])).toEqual([]);
});

test('reconnects, queries, abandoned streams, task restarts, collected jobs and sending their logs with OTLP retain nothing', async () => {
  const receiver = new OtlpReceiver();
  await region.start(`otlp { endpoint = "${await receiver.start()}" }`);
  const activities = { ...(await startRequests(region)), ...(await startJobs(region, COPIES)) };
  expect(await findActivityLeaks([reconnects(region), activities])).toEqual([]);
  expect(receiver.records.map(({ body }) => body)).toContain('started');
});

skipUnless(
  test,
  hasVault,
  'Vault is not installed',
)('renewals of Vault tokens and leases retain nothing', async () => {
  const vault = await VaultServer.start();
  const proxy = new SecretsProxy();
  region.cluster.onStop(() => vault.stop());
  const address = await proxy.listen(vault.address);
  await region.start(
    `vault { enabled = true address = "${address}" default_identity { aud = ["vault.io"] ttl = "1h" } }`,
  );
  const renewals = await startVaultRenewals(region, COPIES, { vault, proxy, address });
  // Only the client connects to Vault.
  expect(await findActivityLeaks([renewals], region.agents.slice(1))).toEqual([]);
});

skipUnless(
  test,
  HAS_ETCD,
  'etcd is not installed',
)('reads, writes and watches on etcd retain nothing', async () => {
  const etcd = new EtcdCluster({ network: ownLoopbackNetwork(), size: 1 });
  region.cluster.onStop(() => etcd.stop());
  await etcd.start();
  // The lease must outlast a heap snapshot.
  const state = `state { engine = "etcd" etcd { addresses = ${JSON.stringify(etcd.addresses)} lease_ttl = "2m" } }`;
  await region.start('', state);
  expect(await findActivityLeaks([await startRequests(region)], region.agents.slice(0, 1))).toEqual([]);
});

skipUnless(
  test,
  process.getuid?.() === 0,
  'not run as root',
)('deleted CSI volumes retain nothing', async () => {
  region.drivers = 'raw_exec,exec';
  await region.start();
  expect(await findActivityLeaks([await startVolumes(region, COPIES)], region.agents)).toEqual([]);
});

skipUnless(
  test,
  process.getuid?.() === 0,
  'not run as root',
)('lookups of servers and CNI networks retain nothing', async () => {
  // This region must have no job, for which each change of the node would leave an evaluation.
  expect(await findActivityLeaks([await startDiscovery(region)], region.agents)).toEqual([]);
});

test('reports to Consul retain nothing', async () => {
  const consul = new FakeConsul();
  region.cluster.onStop(() => consul.close());
  await region.start(
    `consul { address = "${await consul.listen()}" client_auto_join = false server_auto_join = false }`,
  );
  expect(await findActivityLeaks([await startConsulChecks(region, COPIES, consul)])).toEqual([]);
});
