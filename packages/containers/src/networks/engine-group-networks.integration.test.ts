import { afterEach, beforeEach, expect, test } from '@jest/globals';
import type { GroupNetworkRequest } from '@steppe/client';
import { silentLogger, SystemClock } from '@steppe/runtime';
import { eventually } from '@steppe/testing';
import type { ContainerDriver } from '../container-driver.js';
import { dockerDriver } from '../docker-driver.js';
import { EXAMPLE_ALLOC } from '../testing/example-task.js';
import { FakeEngine } from '../testing/fake-engine.js';

let engine = new FakeEngine();
let driver: ContainerDriver;
beforeEach(async () => {
  engine = await new FakeEngine().start();
  engine.networks = { nomad: { IPAddress: '172.26.64.2' } };
  const config = { endpoint: engine.endpoint, infra_image: 'local/pause:1', gc: { image: false } };
  driver = dockerDriver({ config, environment: {} }, { clock: new SystemClock(), logger: silentLogger });
});
afterEach(async () => {
  driver.close();
  await engine.stop();
});

const REQUEST: GroupNetworkRequest = {
  allocId: EXAMPLE_ALLOC,
  nodeId: 'n1',
  mode: 'bridge',
  hostname: 'shop',
  ports: [{ label: 'http', value: 23_456, to: 80, hostIp: '' }],
  bridge: { name: 'nomad', subnet: '172.26.64.0/21', gateway: '172.26.64.1' },
};
const NETWORK = { namespace: '/proc/4711/ns/net', containerId: 'container1', address: '172.26.64.2', hostname: 'shop' };

test('a container holds the network of a group and publishes its ports', async () => {
  engine.plan('GET /networks/nomad', { status: 404 }, { status: 200, answer: {} });
  await expect(driver.groupNetworks.create(REQUEST)).resolves.toEqual(NETWORK);
  const bodies = engine.calls.filter(({ call }) => call.includes('/create')).map(({ body }) => body);
  expect(bodies).toMatchObject([
    { Name: 'nomad', IPAM: { Config: [{ Subnet: '172.26.64.0/21', Gateway: '172.26.64.1' }] } },
    {
      Image: 'local/pause:1',
      Hostname: 'shop',
      HostConfig: { NetworkMode: 'nomad', PortBindings: { '80/tcp': [{ HostPort: '23456' }], '80/udp': [{}] } },
    },
  ]);
  await driver.groupNetworks.remove(EXAMPLE_ALLOC);
  expect(engine.containers.size).toBe(0);
  await expect(driver.groupNetworks.remove(EXAMPLE_ALLOC)).resolves.toBeUndefined();
});

test('groups that start together create the bridge once', async () => {
  engine.plan('GET /networks/nomad', { status: 404 }, { status: 404 });
  await Promise.all([EXAMPLE_ALLOC, 'other'].map((allocId) => driver.groupNetworks.create({ ...REQUEST, allocId })));
  expect(engine.names.filter((call) => call.includes('/networks/create'))).toHaveLength(1);
});

test('the network of an earlier agent is used again, and replaced only if its container cannot be started', async () => {
  const before = await driver.groupNetworks.create(REQUEST);
  await expect(driver.groupNetworks.create(REQUEST, before)).resolves.toEqual(NETWORK);
  engine.end('container1', 0);
  await expect(driver.groupNetworks.create(REQUEST, before)).resolves.toEqual(NETWORK);
  engine.end('container1', 0);
  engine.plan('POST /containers/container1/start', { status: 500 });
  await expect(driver.groupNetworks.create(REQUEST, before)).resolves.toMatchObject({ containerId: 'container2' });
  expect([...engine.containers.keys()]).toEqual(['container2']);
});

test('a group without a network has only its loopback interface', async () => {
  engine.networks = {};
  const request = { ...REQUEST, mode: 'none', hostname: '' } as const;
  await expect(driver.groupNetworks.create(request)).resolves.toMatchObject({ address: '', hostname: 'container1' });
  expect(engine.names.some((call) => call.includes('networks'))).toBe(false);
});

test('a network that the engine has failed to remove goes when the engine is healthy again', async () => {
  await driver.groupNetworks.create(REQUEST);
  engine.plan('DELETE /containers/container1?force=1&v=1', { status: 500 });
  await expect(driver.groupNetworks.remove(EXAMPLE_ALLOC)).rejects.toThrow('500');
  await driver.fingerprint();
  await eventually(async () => expect(engine.containers.size).toBe(0));
});
