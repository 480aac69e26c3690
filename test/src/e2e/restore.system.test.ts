import { afterAll, expect, test } from '@jest/globals';
import { eventually, ownLoopbackHost, removeDirectory } from '@steppe/testing';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { BuiltAgent } from '../kit/built-agent.js';
import { Cluster } from '../kit/cluster.js';
import { finished, steppe } from '../kit/programs.js';

const RAW_EXEC =
  'client { gc_interval = "0s" options { "driver.allowlist" = "raw_exec" } } plugin "raw_exec" { config { enabled = true } }';

const cluster = new Cluster();
afterAll(() => cluster.stop());

interface Alloc {
  readonly ID: string;
  readonly ClientStatus: string;
}

/** One server and one worker. */
class Region {
  readonly host = ownLoopbackHost();
  readonly name: string;
  readonly acl: string;
  server!: BuiltAgent;
  worker!: BuiltAgent;
  token = '';

  constructor(name: string, hasAcls: boolean) {
    this.name = name;
    this.acl = `acl { enabled = ${hasAcls} }`;
  }

  async start() {
    await this.#startServer();
    const config = `${RAW_EXEC} ${this.acl}`;
    this.worker = await cluster.addWorker({ name: `${this.name}-worker`, servers: [this.host], config }).start();
  }

  /** Replaces the server by an empty one, and waits until the node has noticed. */
  async rebuild() {
    await this.server.stop('SIGKILL');
    removeDirectory(join(cluster.directory, this.server.name));
    await this.#startServer();
    await eventually(async () => {
      const { status, text } = await this.worker.request('/v1/agent/health');
      expect([status, text]).toEqual([
        500,
        expect.stringContaining('the servers are empty or belong to another region'),
      ]);
    });
  }

  async cli(...words: string[]) {
    const flags = [`-address=${this.server.url}`, `-token=${this.token}`];
    const end = words[0] === 'operator' ? 3 : 2;
    const { code, text } = await finished(steppe(...words.slice(0, end), ...flags, ...words.slice(end)));
    if (code !== 0) throw new Error(text);
    return text;
  }

  get<T>(path: string) {
    return this.server.json<T>(path, { token: this.token });
  }

  put(path: string, body: object) {
    return this.server.json(path, { token: this.token, method: 'PUT', body });
  }

  /** Runs a service that appends its pid to a file in its disk. @returns paths in its allocation */
  async run(job: string) {
    const template =
      '{{ with nomadVarListSafe "nomad/jobs" }}{{ with nomadVar "nomad/jobs" }}{{ .value }}{{ end }}{{ end }}';
    const task = {
      Name: 't',
      Driver: 'raw_exec',
      Config: { command: '/bin/sh', args: ['-c', 'echo $$ >> ../alloc/data/pids; exec sleep 600'] },
      Resources: { CPU: 20, MemoryMB: 20 },
      Templates: [{ EmbeddedTmpl: template, DestPath: 'local/value', ChangeMode: 'noop', Splay: 0 }],
    };
    const Services = [{ Name: job, Provider: 'nomad', Address: '192.0.2.1' }];
    const group = {
      Name: 'g',
      EphemeralDisk: { SizeMB: 10 },
      Services,
      Tasks: [{ ...task, LogConfig: { MaxFiles: 1, MaxFileSizeMB: 1 } }],
    };
    await this.put('/v1/jobs', { Job: { ID: job, Update: { MaxParallel: 0 }, TaskGroups: [group] } });
    return eventually(async () => {
      const [alloc] = await this.get<Alloc[]>(`/v1/job/${job}/allocations`);
      expect([alloc?.ClientStatus, await this.get(`/v1/service/${job}`)]).toEqual(['running', [expect.anything()]]);
      const root = join(cluster.directory, this.worker.name, 'alloc', alloc?.ID ?? '');
      const pids = () => readFileSync(join(root, 'alloc/data/pids'), 'utf8').trim().split('\n').map(Number);
      expect(pids()).toEqual([expect.any(Number)]);
      const isRunning = () => existsSync(`/proc/${pids().at(-1)}/cwd`);
      return { root, pids, isRunning, value: () => readFileSync(join(root, 't/local/value'), 'utf8') };
    });
  }

  async #startServer() {
    const server = 'bootstrap_expect = 1 min_heartbeat_ttl = "1s"';
    const { host, acl: config } = this;
    this.server = await cluster.addServer({ name: `${this.name}-server`, host, server, config }).start();
    if (!config.includes('true')) return;
    const bootstrap = () => this.server.json<{ SecretID: string }>('/v1/acl/bootstrap', { method: 'PUT' });
    this.token = (await eventually(bootstrap)).SecretID;
  }
}

test('a snapshot is restored into a new server with ACLs while the tasks keep running', async () => {
  const region = new Region('acl', true);
  await region.start();
  const original = region.token;
  await region.put('/v1/var/nomad/jobs', { Items: { value: 'saved' } });
  const [web, db] = [await region.run('web'), await region.run('db')];
  const snapshot = join(cluster.directory, 'acl.snap');
  await region.cli('operator', 'snapshot', 'save', snapshot);

  await region.put('/v1/var/nomad/jobs', { Items: { value: 'later' } });
  await region.cli('job', 'stop', '-detach', 'db');
  const extra = await region.run('extra');
  await eventually(() => expect([web.value(), db.isRunning()]).toEqual(['later', false]));

  await region.rebuild();
  expect([web.isRunning(), extra.isRunning()]).toEqual([true, true]);
  await region.cli('operator', 'snapshot', 'restore', snapshot);
  region.token = original;
  await eventually(async () => {
    expect([web.value(), db.pids().length, db.isRunning(), extra.isRunning()]).toEqual(['saved', 2, true, false]);
    const services = await region.get<{ Services: { ServiceName: string }[] }[]>('/v1/services');
    expect(services.flatMap(({ Services }) => Services.map(({ ServiceName }) => ServiceName))).toEqual(['db', 'web']);
    expect((await region.worker.request('/v1/agent/health')).status).toBe(200);
  });
  const [revived] = await region.get<Alloc[]>('/v1/job/db/allocations');
  expect(revived).toMatchObject({ TaskStates: { t: { Restarts: 0 } } });
  expect([web.pids().length, web.isRunning(), extra.pids().length]).toEqual([1, true, 1]);

  // The same in a running server, whose indexes only grow.
  await region.put('/v1/var/nomad/jobs', { Items: { value: 'again' } });
  await eventually(() => expect(web.value()).toBe('again'));
  await region.cli('operator', 'snapshot', 'restore', snapshot);
  await eventually(() => expect([web.value(), db.value()]).toEqual(['saved', 'saved']));
});

test('a node tells empty servers why it is not ready, and follows them on command', async () => {
  const region = new Region('open', false);
  await region.start();
  await region.put('/v1/var/nomad/jobs', { Items: { value: 'old' } });
  const old = await region.run('old');
  writeFileSync(join(old.root, 'alloc/data/table'), 'rows');
  await region.rebuild();
  const node = await eventually(async () => {
    const nodes = await region.get<{ ID: string }[]>('/v1/nodes');
    expect(nodes).toMatchObject([
      { Status: 'initializing', StatusDescription: expect.stringContaining('accept-region') },
    ]);
    return nodes[0]?.ID ?? '';
  });
  expect(await region.cli('node', 'status', node)).toContain('the servers are empty');
  expect((await region.server.request('/v1/vars?epoch=another')).status).toBe(409);
  expect([old.isRunning(), old.value()]).toEqual([true, 'old']);

  expect(await eventually(() => region.cli('node', 'accept-region', '-all'))).toContain('now follows');
  await region.put('/v1/var/nomad/jobs', { Items: { value: 'new' } });
  await region.run('new');
  await eventually(() => expect(old.isRunning()).toBe(false));
  expect(readFileSync(join(old.root, 'alloc/data/table'), 'utf8')).toBe('rows');
  await eventually(async () => {
    await region.put(`/v1/client/gc?node_id=${node}`, {});
    expect(existsSync(old.root)).toBe(false);
  });
});
