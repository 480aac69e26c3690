import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { ContainerEngine, eventually, ownLoopbackHost, TcpProxy } from '@steppe/testing';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { BuiltAgent } from '../kit/built-agent.js';
import { Cluster } from '../kit/cluster.js';
import { getJson, request } from '../kit/requests.js';

const found = await ContainerEngine.start({ ownNetwork: true });
const cluster = new Cluster();
const COUNT = 2;

interface Alloc {
  readonly ID: string;
  readonly JobID: string;
  readonly ClientStatus: string;
  readonly DesiredStatus: string;
}

/** A region of a server and a node, whose connection the tests can cut. */
function suite(engine: ContainerEngine): void {
  const [serverHost, wayHost, nodeHost] = [ownLoopbackHost(), ownLoopbackHost(), ownLoopbackHost()];
  const way = new TcpProxy({ host: serverHost, port: 4_647 });
  const marks = join(engine.directory, 'marks');
  let server: BuiltAgent;
  let node: BuiltAgent;

  const startNode = (): Promise<BuiltAgent> =>
    cluster
      .addWorker({
        name: 'node',
        host: nodeHost,
        servers: [wayHost],
        config: `plugin "docker" {
         config { shared_images = ["*"] endpoint = "${engine.endpoint}" gc { image = false } volumes { enabled = true } }
       }`,
      })
      .start();
  const nodeIs = (status: string) =>
    eventually(async () => {
      const [stub] = await getJson<{ Status: string }[]>(`${server.url}/v1/nodes`);
      expect(stub?.Status).toBe(status);
    });

  /** Registers a job whose containers write their allocation to a file when they start. */
  async function run(job: string, group = {}): Promise<void> {
    const task = {
      Name: 'main',
      Driver: 'docker',
      Config: {
        image: engine.image,
        command: 'sh',
        args: ['-c', 'echo $NOMAD_ALLOC_ID >> /marks/starts; exec sleep 100000'],
        volumes: [`${marks}:/marks`],
      },
      KillSignal: 'SIGKILL',
      Resources: { CPU: 10, MemoryMB: 16 },
    };
    const RestartPolicy = { Attempts: 10, Interval: 600e9, Delay: 1e8, Mode: 'fail' };
    const Job = { ID: job, TaskGroups: [{ Name: 'g', Count: COUNT, RestartPolicy, Tasks: [task], ...group }] };
    expect((await request(`${server.url}/v1/jobs`, { method: 'PUT', body: { Job } })).status).toBe(200);
  }
  const stop = (job: string) => request(`${server.url}/v1/job/${job}`, { method: 'DELETE' });

  /** Allocations of all containers, also of those that have ended. */
  const containers = async (): Promise<readonly string[]> =>
    (await engine.run('ps', '-a', '--format', '{{.Names}} {{.Status}}'))
      .split('\n')
      .filter((line) => line !== '')
      .map((line) => line.replace('main-', '').replace(/ Up .*/, ' running'))
      .toSorted();

  /** Waits until the containers are those of the jobs that should run, each of them once. @returns the allocations */
  const settled = (...jobs: readonly string[]): Promise<readonly string[]> =>
    eventually(async () => {
      const all = await getJson<Alloc[]>(`${server.url}/v1/allocations`);
      const wanted = all.filter(({ DesiredStatus }) => DesiredStatus === 'run');
      expect(wanted.map(({ JobID, ClientStatus }) => `${JobID} ${ClientStatus}`).toSorted()).toEqual(
        jobs.flatMap((job) => Array.from({ length: COUNT }, () => `${job} running`)).toSorted(),
      );
      const ids = wanted.map(({ ID }) => ID).toSorted();
      expect(await containers()).toEqual(ids.map((id) => `${id} running`));
      // A container runs before its shell has written anything.
      expect(starts(ids)).not.toContain(0);
      return ids;
    });

  const statuses = async (job: string): Promise<ReadonlySet<string>> =>
    new Set(
      (await getJson<Alloc[]>(`${server.url}/v1/job/${job}/allocations`)).map(({ ClientStatus }) => ClientStatus),
    );

  /** How often containers of the allocations have started. */
  const starts = (ids: readonly string[]): readonly number[] => {
    const lines = readFileSync(join(marks, 'starts'), 'utf8').split('\n');
    return ids.map((id) => lines.filter((line) => line === id).length);
  };

  /** Ends a container without the help of its engine. */
  const endContainer = async (id: string): Promise<void> => {
    process.kill(Number(await engine.run('inspect', '--format', '{{.State.Pid}}', `main-${id}`)), 'SIGKILL');
  };

  beforeAll(async () => {
    mkdirSync(marks);
    await way.start({ host: wayHost, port: 4_647 });
    server = await cluster
      .addServer({
        name: 'server',
        host: serverHost,
        server: 'bootstrap_expect = 1 min_heartbeat_ttl = "1s" heartbeat_grace = "10s"',
        // Nodes learn this address, and must not find a way around the proxy.
        config: `advertise { rpc = "${wayHost}" }`,
      })
      .start();
    node = await startNode();
    await nodeIs('ready');
    // This job waits for a node that misses its heartbeats.
    await run('steady', { Disconnect: { LostAfter: 3_600e9, Replace: false } });
  });
  afterAll(() => way.stop());

  test('the agent is killed: containers go on, and it makes up for what happened meanwhile', async () => {
    const before = await settled('steady');
    const [ended = ''] = before;
    await run('stopped');
    await settled('steady', 'stopped');
    await node.stop('SIGKILL');
    await endContainer(ended);
    await stop('stopped');
    node = await startNode();
    await eventually(() => expect(starts(before)).toEqual([2, ...before.slice(1).map(() => 1)]));
    expect(await settled('steady')).toEqual(before);
  });

  test('the engine is killed: containers go on, and one that ends meanwhile is started again once', async () => {
    const before = await settled('steady');
    const earlier = starts(before);
    const [ended = ''] = before;
    await engine.kill();
    await endContainer(ended);
    await engine.serve();
    await eventually(() => expect(starts([ended])[0]).toBe((earlier[0] ?? 0) + 1));
    expect(await settled('steady')).toEqual(before);
    expect(starts(before)).toEqual(earlier.map((count, i) => count + (i === 0 ? 1 : 0)));
  });

  test('the engine is paused: jobs that start and stop meanwhile do so once it answers again', async () => {
    await run('stopped');
    const before = await settled('steady', 'stopped');
    engine.signal('SIGSTOP');
    await stop('stopped');
    await run('new');
    await eventually(async () => {
      const all = await getJson<Alloc[]>(`${server.url}/v1/job/new/allocations`);
      expect(all.map(({ ClientStatus }) => ClientStatus)).toEqual(Array.from({ length: COUNT }, () => 'pending'));
    });
    engine.signal('SIGCONT');
    const after = await settled('steady', 'new');
    const fresh = after.filter((id) => !before.includes(id));
    expect(starts(fresh)).toEqual(fresh.map(() => 1));
    await stop('new');
    await settled('steady');
  });

  test('the network is cut: containers go on, or are replaced by new ones if their job does not wait', async () => {
    const steady = await settled('steady');
    const earlier = starts(steady);
    await run('impatient');
    const before = await settled('steady', 'impatient');
    way.setFault('held');
    await nodeIs('disconnected');
    await eventually(async () => {
      expect(await statuses('steady')).toEqual(new Set(['unknown']));
      expect(await statuses('impatient')).toEqual(new Set(['lost']));
    });
    expect(await containers()).toEqual(before.map((id) => `${id} running`));
    way.setFault('none');
    await nodeIs('ready');
    const after = await settled('steady', 'impatient');
    expect(after.filter((id) => before.includes(id))).toEqual(steady);
    expect(starts(steady)).toEqual(earlier);
    const others = [...before, ...after].filter((id) => !steady.includes(id));
    expect(starts(others)).toEqual(others.map(() => 1));
    await stop('impatient');
  });

  test('no container is left after its job has been stopped', async () => {
    await stop('steady');
    await settled();
  });
}

if (typeof found === 'string') {
  describe.skip(`faults around containers (skipped: no container engine: ${found})`, () =>
    test('run', () => undefined));
} else {
  describe('faults around containers', () => {
    suite(found);
    afterAll(async () => {
      await cluster.stop();
      await found.stop();
    });
  });
}
