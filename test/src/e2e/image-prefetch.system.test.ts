import { afterAll, expect, test } from '@jest/globals';
import { Deferred } from '@steppe/runtime';
import { eventually, ImageRegistry, ownLoopbackHost, type ContainerEngine } from '@steppe/testing';
import type { BuiltAgent } from '../kit/built-agent.js';
import { Cluster } from '../kit/cluster.js';
import { getJson, request } from '../kit/requests.js';
import { describeEngines, type EngineKind } from './containers-engines.js';

interface TaskEvent {
  readonly Type: string;
  /** Unix nanoseconds. */
  readonly Time: number;
  readonly DisplayMessage: string;
}

interface Alloc {
  readonly ID: string;
  readonly JobVersion: number;
  readonly DesiredStatus: string;
  readonly ClientStatus: string;
  readonly TaskStates: Readonly<Record<string, { readonly Events: readonly TaskEvent[] }>> | null;
}

const eventsOf = ({ TaskStates }: Alloc): readonly TaskEvent[] => TaskStates?.['main']?.Events ?? [];
const textsOf = (alloc: Alloc): readonly string[] => eventsOf(alloc).map(({ DisplayMessage }) => DisplayMessage);

/** The types of the events that announce a download. */
const downloadsOf = (alloc: Alloc, sinceMs = 0): readonly string[] =>
  eventsOf(alloc)
    .filter(({ DisplayMessage, Time }) => DisplayMessage === 'Downloading image' && Time / 1e6 > sinceMs)
    .map(({ Type }) => Type);

/** A service job with Docker, and a system job with Podman, each through the driver of that name. */
function suite(engine: ContainerEngine, kind: EngineKind): void {
  const cluster = new Cluster();
  const host = ownLoopbackHost();
  const url = `http://${host}:4646`;
  const plugin = kind === 'docker' ? `endpoint = "${engine.endpoint}"` : `socket_path = "${engine.socket}"`;
  let registry: ImageRegistry | undefined;

  const startAgent = (client = ''): Promise<BuiltAgent> =>
    cluster
      .addServer({
        name: 'one',
        host,
        config: `
        client {
          enabled = true
          network_interface = "lo"
          options { "driver.allowlist" = "${kind}" }
          ${client}
        }
        plugin "${kind}" { config { ${plugin} } }`,
      })
      .start();

  async function register(image: string, version: string): Promise<void> {
    const args = ['-c', 'cat /version; echo; exec sleep 600'];
    const task = {
      Name: 'main',
      Driver: kind,
      Config: { image: '${IMAGE}', network_mode: 'none', command: 'sh', args },
      Env: { IMAGE: image, VERSION: version },
      KillSignal: 'SIGKILL',
      Resources: { CPU: 20, MemoryMB: 32 },
    };
    const group = {
      Name: 'g',
      Networks: [{ ReservedPorts: [{ Label: 'http', Value: 8_080 }] }],
      Services: [{ Name: 'web', Provider: 'nomad', PortLabel: 'http' }],
      Tasks: [task],
    };
    const Job = { ID: 'web', Type: kind === 'docker' ? 'service' : 'system', TaskGroups: [group] };
    await eventually(async () => {
      expect((await request(`${url}/v1/jobs`, { method: 'PUT', body: { Job } })).status).toBe(200);
    });
  }

  /** Waits until the allocation of a job version passes a check. */
  const allocOf = (version: number, check: (alloc: Alloc) => void): Promise<Alloc> =>
    eventually(async () => {
      const all = await getJson<Alloc[]>(`${url}/v1/job/web/allocations`);
      const alloc = all.find(({ JobVersion }) => JobVersion === version);
      if (alloc === undefined) throw new Error(`version ${version} has no allocation`);
      check(alloc);
      return alloc;
    });
  const withStatus = (version: number, status: string): Promise<Alloc> =>
    allocOf(version, (alloc) => {
      if (alloc.ClientStatus !== status) throw new Error(`it is ${alloc.ClientStatus}: ${textsOf(alloc).join('; ')}`);
    });
  const downloading = (version: number, type: string, sinceMs = 0): Promise<Alloc> =>
    allocOf(version, (alloc) => expect(downloadsOf(alloc, sinceMs)).toEqual([type]));
  const registered = async (): Promise<readonly string[]> =>
    (await getJson<{ AllocID: string }[]>(`${url}/v1/service/web`)).map(({ AllocID }) => AllocID);

  afterAll(async () => {
    await cluster.stop();
    await registry?.stop();
    await engine.stop();
  });

  test('an allocation runs until the image of its replacement is there, unless prefetch_images is false', async () => {
    registry = await ImageRegistry.start(engine);
    let agent = await startAgent();
    await register(registry.publish('latest', { version: 'first' }), 'first');
    await withStatus(0, 'running');

    const download = new Deferred<void>();
    await register(registry.publish('latest', { version: 'second', pace: () => download.promise }), 'second');
    await downloading(1, 'Image Prefetch');
    await agent.stop('SIGKILL');
    const restartMs = Date.now();
    agent = await startAgent();
    const next = await downloading(1, 'Image Prefetch', restartMs);
    const old = await allocOf(0, (alloc) =>
      expect(textsOf(alloc)).toContain(
        `Running until the images of replacement ${next.ID.slice(0, 8)} have been pulled`,
      ),
    );
    expect([old.DesiredStatus, old.ClientStatus, await registered()]).toEqual(['stop', 'running', [old.ID]]);
    expect(textsOf(next)).toContain(`Pulling images while previous allocation ${old.ID.slice(0, 8)} keeps running`);

    download.resolve();
    await withStatus(0, 'complete');
    // The start has not pulled `latest` again.
    expect(downloadsOf(await withStatus(1, 'running'))).not.toContain('Driver');
    await eventually(async () => {
      const logs = await request(`${url}/v1/client/fs/logs/${next.ID}?task=main&type=stdout&plain=true`);
      expect([logs.text, await registered()]).toEqual(['second\n', [next.ID]]);
    });

    await agent.stop('SIGKILL');
    await startAgent('prefetch_images = false');
    await register(registry.publish('third', { pace: () => new Deferred<void>().promise }), 'third');
    await withStatus(1, 'complete');
    expect((await downloading(2, 'Driver')).ClientStatus).toBe('pending');
  });
}

await describeEngines('updates', [{ kind: 'podman' }, { kind: 'docker' }], suite);
