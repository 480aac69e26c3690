import { expect, test } from '@jest/globals';
import { ClientRuntimeOptions, TaskDriver } from '@steppe/client/di';
import { defaultAgentConfig } from '@steppe/config';
import { AgentConfig } from '@steppe/config/di';
import { silentLogger, SystemClock } from '@steppe/runtime';
import { Clock, Logger, Startable } from '@steppe/runtime/di';
import { createTempDirectory } from '@steppe/testing';
import { Container } from 'inversify';
import { exampleTask } from '../testing/example-task.js';
import { FakeEngine } from '../testing/fake-engine.js';
import { containersModule, DefaultDockerDriver, DockerDriver, PodmanDriver } from './index.js';

function create(
  plugin: AgentConfig['plugin'],
  options: AgentConfig['client']['options'] = {},
  devMode = false,
): Container {
  const config = defaultAgentConfig();
  const container = new Container({ defaultScope: 'Singleton' });
  container.bind(AgentConfig).toConstantValue({ ...config, devMode, plugin, client: { ...config.client, options } });
  const environment = {
    DOCKER_HOST: 'unix:///nonexistent/docker.sock',
    CONTAINER_HOST: 'unix:///nonexistent/podman.sock',
  };
  const node = {} as ClientRuntimeOptions['node'];
  container.bind(ClientRuntimeOptions).toConstantValue({ node, seeds: () => [], environment });
  container.bind(Clock).toConstantValue(new SystemClock());
  container.bind(Logger).toConstantValue(silentLogger);
  container.load(containersModule);
  return container;
}

test('contributes both drivers, with the settings of their plugin blocks', async () => {
  const engine = await new FakeEngine().start();
  try {
    const docker = { name: 'docker', args: [], config: { endpoint: engine.endpoint, allow_privileged: true } };
    const container = create([docker]);
    const drivers = container.getAll(TaskDriver);
    expect(drivers).toEqual([container.get(DockerDriver), container.get(PodmanDriver)]);
    const found = await Promise.all(drivers.map((driver) => driver.fingerprint()));
    expect(found.map(({ healthy }) => healthy)).toEqual([true, false]);
    expect(found[0]?.attributes).toMatchObject({ 'driver.docker.privileged.enabled': '1' });
    expect(container.getAll(Startable).map(({ name }) => name)).toEqual(['docker-driver', 'podman-driver']);
  } finally {
    await engine.stop();
  }
});

test('old options of the client configure the docker driver only without a plugin block', async () => {
  const engine = await new FakeEngine().start();
  try {
    const options = { 'docker.endpoint': engine.endpoint };
    const isHealthy = async (plugin: AgentConfig['plugin']): Promise<boolean> =>
      (await create(plugin, options).get(DefaultDockerDriver).fingerprint()).healthy;
    await expect(isHealthy([])).resolves.toBe(true);
    await expect(isHealthy([{ name: 'docker', args: [], config: {} }])).resolves.toBe(false);
  } finally {
    await engine.stop();
  }
});

test.each([
  [true, 0],
  [false, 1],
])('with -dev %s, an image of the machine needs %i pulls', async (devMode, pulls) => {
  const engine = await new FakeEngine().start();
  const driver = create([], { 'docker.endpoint': engine.endpoint }, devMode).get(DefaultDockerDriver);
  try {
    await (await driver.start(exampleTask(createTempDirectory()))).detach();
    expect(engine.names.filter((call) => call.startsWith('POST /images/create'))).toHaveLength(pulls);
  } finally {
    await engine.stop();
  }
});

test('refuses invalid settings when the agent is composed', () => {
  const container = create([{ name: 'podman', args: [], config: { colour: 'red' } }]);
  expect(() => container.getAll(TaskDriver)).toThrow('plugin "podman": Invalid label');
});
