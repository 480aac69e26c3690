import { afterEach, describe, expect, test } from '@jest/globals';
import { TASK_GROUP_WIRE } from '@steppe/domain';
import { provide } from '@steppe/runtime/di';
import { createTempDirectory, eventually } from '@steppe/testing';
import { Secret } from '@steppe/values';
import type { Container } from 'inversify';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { exampleContainer } from '../testing/example-container.js';
import { ALLOC_ID, exampleAlloc } from '../testing/example-alloc.js';
import { FakeGroupNetworks } from '../testing/fake-group-networks.js';
import { FakeTaskDriver } from '../testing/fake-task-driver.js';
import {
  DefaultClientRuntime,
  DefaultHostMeter,
  GroupNetworks,
  HostMeter,
  HostResolver,
  NodeIdentity,
  TaskDriver,
} from './index.js';

const cleanups: (() => unknown)[] = [];

afterEach(async () => {
  for (const cleanup of cleanups.splice(0).toReversed()) await cleanup();
});

async function start(container: Container) {
  const client = container.get(DefaultClientRuntime);
  cleanups.push(() => client.stop());
  await client.start({ signal: new AbortController().signal });
  return client;
}

describe('rebinding a part of the runtime', () => {
  test('NodeIdentity: the node registers with it, and stores no identity of its own', async () => {
    const root = createTempDirectory();
    const stateDirectory = join(root, 'client');
    const { beat, container, link } = exampleContainer({ stateFolder: stateDirectory });
    const id = '7c1d0b9e-0000-4000-8000-000000000001';
    const secret = new Secret('7c1d0b9e-0000-4000-8000-000000000002');
    container.rebind(NodeIdentity).toConstantValue({ id, secret });
    await start(container);
    await beat;
    expect(link.registrations[0]?.registration.id).toBe(id);
    expect(link.registrations[0]?.secret).toBe(secret);
    expect(readdirSync(stateDirectory)).toEqual([]);
  });

  test('HostResolver: the node calls the address that it returns', async () => {
    const { beat, container, link } = exampleContainer({ seeds: () => ['servers.test:4647'] });
    container.rebind(HostResolver).toConstantValue(async (host) => (host === 'servers.test' ? '127.0.0.9' : host));
    await start(container);
    await beat;
    expect(link.calls[0]).toMatchObject({ method: 'register', server: '127.0.0.9:4647' });
  });

  test('HostMeter: a wrapper changes the statistics of the host', async () => {
    const { container } = exampleContainer();
    provide(
      container.rebind(HostMeter),
      { meter: DefaultHostMeter },
      ({ meter }): HostMeter => ({
        read: async (options) => ({ ...(await meter.read(options)), uptimeSeconds: 42 }),
        allocDisk: () => meter.allocDisk(),
      }),
    );
    const client = await start(container);
    expect(await client.hostUsage()).toMatchObject({ uptimeSeconds: 42 });
  });

  test('GroupNetworks: tasks run in the network that it creates', async () => {
    const { allocLink, clock, container } = exampleContainer({ lists: { 'alloc_dir.mounts': 'false' } });
    const driver = new FakeTaskDriver({ clock });
    driver.abilities = { fileSystem: 'node', groupNetwork: true, hostname: true };
    container.bind(TaskDriver).toConstantValue(driver);
    const networks = new FakeGroupNetworks();
    container.rebind(GroupNetworks).toConstantValue(networks);
    const group = { networks: TASK_GROUP_WIRE.decode({ Networks: [{ Mode: 'bridge' }] }, 'group').networks };
    allocLink.put(exampleAlloc({ group }));
    await start(container);
    await eventually(() => expect(driver.tasks.has('main')).toBe(true));
    expect([...networks.existing.keys()]).toEqual([ALLOC_ID]);
    expect(driver.tasks.get('main')?.start.surroundings?.network).toEqual(networks.existing.get(ALLOC_ID));
  });
});
