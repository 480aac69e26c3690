// What a node stores from 0.5.0 on: which namespace has pulled which image, for each container driver.
import { ContainerEngine, ImageRegistry, programOnPath, writeFiles } from '@steppe/testing';
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { MANAGEMENT_TOKEN, RegionOperator } from './region-operator.js';
import { startRelease } from './release-agents.js';
import type { Release } from './releases.js';
import { storedHost } from './stored-regions.js';

/** Each pulls the image for the namespace of its name. Podman's service stands for both engines. */
const DRIVERS = ['docker', 'podman'] as const;

export const imagesHost = (release: Release): string => storedHost(release, 6, 1);

/** Starts a server with a node that shares no image. */
export async function startImageNode(
  region: RegionOperator,
  {
    release,
    checkout,
    engine,
  }: { readonly release: Release; readonly checkout: string; readonly engine: ContainerEngine },
): Promise<void> {
  const common = 'shared_images = [] volumes { enabled = true }';
  await startRelease(region.cluster, checkout, {
    name: 's1',
    host: imagesHost(release),
    server: 'bootstrap_expect = 1',
    client: `options { "driver.allowlist" = "${DRIVERS.join()}" }`,
    plugins: `plugin "docker" { config { endpoint = "${engine.endpoint}" gc { image = false } ${common} } }
      plugin "podman" { config { socket_path = "${engine.socket}" ${common} } }`,
  });
}

interface Use {
  readonly driver: string;
  readonly namespace: string;
  readonly image: string;
}

interface Ended {
  readonly ClientStatus: string;
  readonly TaskStates: Readonly<Record<string, { readonly Events: readonly { readonly DisplayMessage: string }[] }>>;
}

/** Runs a job that reads a file of the image, which has no program of its own. @returns its status and its events */
export async function useImage(region: RegionOperator, id: string, { driver, namespace, image }: Use): Promise<string> {
  const volumes = [`${programOnPath('busybox')}:/busybox:ro`];
  const Config = { image, network_mode: 'none', volumes, command: '/busybox', args: ['cat', '/version'] };
  const once = { RestartPolicy: { Attempts: 0, Mode: 'fail' }, ReschedulePolicy: { Attempts: 0, Unlimited: false } };
  const Tasks = [{ Name: 'main', Driver: driver, Config, Resources: { CPU: 20, MemoryMB: 32 } }];
  await region.put('/v1/jobs', {
    Job: { ID: id, Namespace: namespace, Type: 'batch', TaskGroups: [{ Name: 'g', ...once, Tasks }] },
  });
  const [ended] = await region.until<readonly Ended[]>(`/v1/job/${id}/allocations?namespace=${namespace}`, (all) =>
    all.some(({ ClientStatus }) => /complete|failed/.test(ClientStatus)),
  );
  return `${ended?.ClientStatus}: ${ended?.TaskStates['main']?.Events.map(({ DisplayMessage }) => DisplayMessage).join('; ')}`;
}

/** Leaves the data of the agent, the image in `image.tar`, and its name in `image-name`. */
export async function populateImages(release: Release, checkout: string, directory: string): Promise<void> {
  const engine = await ContainerEngine.start({ kind: 'podman' });
  if (typeof engine === 'string') throw new Error(`cannot run Podman: ${engine}`);
  // The registry takes this as its first layer, which would otherwise be busybox.
  writeFileSync(join(engine.directory, 'image.tar'), Buffer.alloc(1_024));
  const registry = await ImageRegistry.start(engine);
  const image = registry.publish('1');
  mkdirSync(directory);
  const region = new RegionOperator(directory, imagesHost(release));
  await startImageNode(region, { release, checkout, engine });
  await region.bootstrapAcl(MANAGEMENT_TOKEN);
  for (const driver of DRIVERS) {
    await region.put(`/v1/namespace/${driver}`, { Name: driver });
    assert.match(await useImage(region, 'first', { driver, namespace: driver, image }), /^complete.*Downloading image/);
  }
  await region.cluster.stop('SIGTERM');
  await engine.run('save', `--output=${join(directory, 'image.tar')}`, image);
  writeFiles(directory, { 'image-name': image });
  await registry.stop();
  await engine.stop();
}
