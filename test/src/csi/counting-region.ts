import { expect } from '@jest/globals';
import { eventually, ownLoopbackHost, type ContainerEngine } from '@steppe/testing';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { newCa, writeTlsFiles } from '../certificates/issuing-agents.js';
import type { BuiltAgent } from '../kit/built-agent.js';
import { Cluster } from '../kit/cluster.js';
import type { CsiFixture } from './fixture.js';

interface Alloc {
  readonly ID: string;
  readonly JobID: string;
  readonly NodeID: string;
  readonly NodeName: string;
  readonly JobVersion: number;
  readonly DesiredStatus: string;
  readonly ClientStatus: string;
  readonly TaskStates: Record<string, { State: string; Restarts: number; Events: { DisplayMessage: string }[] }> | null;
}

/** A server and the workers `a` and `b`, with ACLs and TLS, where the job `db` counts on the volume `db`. */
export class CountingRegion {
  readonly cluster = new Cluster({ hasAcl: true });
  readonly #csi: CsiFixture;
  readonly #engine: ContainerEngine | undefined;
  #revision = 0;

  constructor(csi: CsiFixture, engine: ContainerEngine | undefined) {
    this.#csi = csi;
    this.#engine = engine;
  }

  get server(): BuiltAgent {
    return this.cluster.agent('server');
  }

  async start(): Promise<void> {
    const ca = await newCa();
    const add = async (name: string, role: 'server' | 'client', settings: string): Promise<BuiltAgent> => {
      const host = ownLoopbackHost();
      const file = await writeTlsFiles(this.cluster.directory, ca, { role, hosts: [host], ageHours: 0 });
      const files = (['ca', 'cert', 'key'] as const).map((kind) => `${kind}_file = "${file(kind)}"`).join(' ');
      const config = `log_level = "debug" tls { http = true rpc = true verify_server_hostname = true ${files} } ${settings}`;
      return this.cluster.add({ name, host, config, ca: ca.certificate, app: role === 'server' ? 'server' : 'worker' });
    };
    const { host } = await add(
      'server',
      'server',
      'server { enabled = true bootstrap_expect = 1 heartbeat_grace = "5m" }',
    );
    const [drivers, plugin] =
      this.#engine === undefined
        ? ['exec,raw_exec', 'plugin "raw_exec" { config { enabled = true } }']
        : ['docker', this.#csi.dockerConfig(this.#engine.endpoint)];
    for (const name of ['a', 'b']) {
      const { dataDir } = await add(
        name,
        'client',
        `client { servers = ["${host}"] options { "driver.allowlist" = "${drivers}" } } ${plugin}`,
      );
      this.#csi.shareMounts(dataDir);
    }
    await this.cluster.start();
  }

  /** Registers a new version of a job, which replaces its allocations. */
  async register(job: object): Promise<void> {
    this.#revision += 1;
    await this.server.put('/v1/jobs', { Job: { ...job, Meta: { revision: String(this.#revision) } } });
  }

  /** @param node - default: any */
  deployWriter(node = '.', request: object = {}): Promise<void> {
    const job = { Constraints: [{ LTarget: '${node.unique.name}', Operand: 'regexp', RTarget: node }] };
    return this.register(this.#csi.writerJob('db', { image: this.#engine?.image, job, request }));
  }

  /** Waits until a job has this many running allocations, all of its latest version, and no others. */
  running(job: string, count: number): Promise<readonly Alloc[]> {
    return eventually(async () => {
      const { Version } = await this.server.json<{ Version: number }>(`/v1/job/${job}`);
      const live = (await this.#allocs()).filter(
        ({ JobID, ClientStatus }) => JobID === job && /pending|running/.test(ClientStatus),
      );
      const isSettled = live.every(
        (alloc) =>
          alloc.JobVersion === Version &&
          alloc.DesiredStatus === 'run' &&
          alloc.TaskStates?.['main']?.State === 'running',
      );
      if (!isSettled || live.length !== count) throw new Error(`${job} has not settled:\n${await this.#describe()}`);
      return live;
    });
  }

  /** Waits until the writer counts on, and checks all that has happened so far. */
  async counting(): Promise<Alloc> {
    const csi = this.#csi;
    const [writer] = (await this.running('db', 1)) as [Alloc];
    const before = csi.counts('db').length;
    await eventually(async () => {
      if (csi.counts('db').slice(before).at(-1)?.allocId !== writer.ID)
        throw new Error(`nothing counts:\n${await this.#describe()}`);
    });
    expect(csi.counts('db').filter(({ count }, index) => count !== index + 1)).toEqual([]);
    expect(csi.storage.violations()).toEqual([]);
    expect(csi.storage.attachments.keys()).toEqual([`vol-db@${writer.NodeName}`]);
    expect((await this.#allocs()).filter(({ ClientStatus }) => ClientStatus === 'failed')).toEqual([]);
    return writer;
  }

  /** Waits until neither the servers, nor the storage system, nor the kernel know a use of the volume. */
  async released(): Promise<void> {
    const { storage } = this.#csi;
    await eventually(async () => {
      const { Attachments, WriteAllocs } = await this.server.json<Record<string, unknown>>('/v1/volume/csi/db');
      expect([Attachments, WriteAllocs]).toEqual([[], {}]);
    });
    expect([...storage.violations(), ...storage.attachments.keys(), ...storage.mounts.where({})]).toEqual([]);
    expect(mountsBelow(this.cluster.directory).filter(({ root }) => root.endsWith('/vol-db'))).toEqual([]);
  }

  /** Ends a node's agent, tasks and mounts. */
  async powerOff(name: string): Promise<void> {
    const agent = this.cluster.agent(name);
    await agent.powerOff();
    if (this.#engine !== undefined) {
      const ids = (await this.#allocs()).filter(({ NodeName }) => NodeName === name).map(({ ID }) => ID);
      const containers = (await this.#engine.run('ps', '--format={{.Names}}')).split('\n');
      for (const container of containers.filter((each) => ids.some((id) => each.includes(id))))
        await this.#engine.run('stop', '-t', '0', container);
    }
    for (const { path } of mountsBelow(agent.dataDir).toReversed()) execFileSync('umount', ['--lazy', path]);
    this.#csi.storage.forgetMounts(name);
  }

  #allocs(): Promise<readonly Alloc[]> {
    return this.server.json('/v1/allocations');
  }

  async #describe(): Promise<string> {
    const allocs = (await this.#allocs()).map(({ JobID, NodeName, DesiredStatus, ClientStatus, TaskStates }) => {
      const events = TaskStates?.['main']?.Events.slice(-3).map(({ DisplayMessage }) => DisplayMessage);
      return `${JobID} on ${NodeName}, ${DesiredStatus}/${ClientStatus}: ${events?.join(' | ')}`;
    });
    const calls = this.#csi.storage
      .calls()
      .filter(({ method }) => method.endsWith('Volume'))
      .slice(-10);
    return [
      ...allocs,
      ...calls.map(({ node, method, outcome, message = '' }) => `${node}: ${method} ${outcome} ${message}`),
    ].join('\n');
  }
}

const mountsBelow = (directory: string) =>
  readFileSync('/proc/self/mountinfo', 'utf8')
    .split('\n')
    .map((line) => line.split(' '))
    .map(({ 3: root = '', 4: path = '' }) => ({ root, path }))
    .filter(({ path }) => path.startsWith(`${directory}/`));
