// The fixture for the commands of apps: a project, and a real server whose requests a test can watch and intercept.
import { expect, jest } from '@jest/globals';
import { ApiClient, type App, type Job } from '@steppe/api';
import { JOB_WIRE } from '@steppe/domain';
import { readJob } from '@steppe/region';
import { SystemClock } from '@steppe/runtime';
import { JOBS } from '@steppe/state';
import { createTempDirectory, deferCleanup, MockServer, writeFiles } from '@steppe/testing';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { WebSocketServer, type WebSocket } from 'ws';
import { describeWrite, watchRequest } from './app-writes.js';
import { MemoryServer } from './memory-server.js';
import { runInMemory, type CliResult, type ScriptedReply, type SeenRequest } from './scripted-agent.js';
import type { SimulatedNode } from './simulated-node.js';
import { VolumeDisks } from './volume-disks.js';

type Strings = Readonly<Record<string, string>>;
type Mutable<T> = unknown extends T ? T : { -readonly [Key in keyof T]: Mutable<T[Key]> };
type Group = NonNullable<Mutable<Job>['TaskGroups']>[number];
type Task = NonNullable<Group['Tasks']>[number];
/** Without a reply, the request goes on to the server. */
type Interceptor = (request: SeenRequest) => ScriptedReply | undefined | Promise<ScriptedReply | undefined>;

export const VALUES = 'nomad/jobs/shop/web/app';
export const CRON = { cron: { sums: { at: '@daily', run: 'node sums.js' } } };
/** The settings of an app with a part of each kind. */
export const ALL_PARTS = {
  ...CRON,
  release: 'migrate',
  processes: { mail: 'node server.js' },
  volumes: { data: '/data' },
};
const TEAM_RULES = `
  namespace "default" {
    policy = "write"
    variables { path "*" { capabilities = ["read", "write", "destroy"] } }
  }
  host_volume "*" { policy = "write" }
  node { policy = "read" }`;
export const VITE = { devDependencies: { vite: '*' } };

export const denied = (): ScriptedReply => ({ status: 403, body: 'Permission denied' });
export const replying = (body: unknown) => (): ScriptedReply => ({ body });
export const broken = (): ScriptedReply => ({ status: 500, body: 'broken' });
/** Matches the result of a command that has failed, after only these changes. */
export const refusal = (text: string, changes: readonly string[] = []): Record<string, unknown> => ({
  code: 1,
  error: expect.stringContaining(text),
  changes,
});

interface Result extends CliResult {
  /** The writes that the server has accepted, such as `purge shop/run`. What the leader does in turn is not among them. */
  readonly changes: readonly string[];
  readonly requests: readonly SeenRequest[];
}

/** The tests of a file share it. */
let shared: Promise<MemoryServer> | undefined;

function startServer(): Promise<MemoryServer> {
  const server = new MemoryServer();
  // A hook would serve only one file, because the files of a tier share this module.
  deferCleanup(() => {
    shared = undefined;
    void server.agent.stop();
  });
  return server.start();
}

/** A project named `shop`, and an empty region with one node. A new one takes the region from the last. */
export class Shop {
  /** Runs the commands in tasks. By default, each prints the URL that has started it, and exits with 3. */
  execute = (socket: WebSocket, url: URL): void => {
    const data = btoa(decodeURIComponent(url.pathname + url.search));
    socket.send(JSON.stringify({ stdout: { data }, exited: true, result: { exit_code: 3 } }));
  };
  readonly directory = createTempDirectory();
  readonly environment: Record<string, string | undefined>;
  /** By method and path, such as `GET /v1/jobs`, or `*` for all others. */
  readonly intercept: Record<string, Interceptor> = {};
  readonly server: MemoryServer;
  /** Has a management token, and is not intercepted. */
  readonly api: ApiClient;
  readonly node: SimulatedNode;
  readonly disks: VolumeDisks;
  address = '';
  /** The changes that the last command has made. */
  changes: string[] = [];
  #requests: SeenRequest[] = [];

  static async create(settings: unknown = {}, manifest: object = {}): Promise<Shop> {
    const server = await (shared ??= startServer());
    await server.reset();
    const shop = new Shop(server, await server.addNode());
    const front = await MockServer.start(
      (request, response) =>
        void shop.#serve(request, response).catch((error: unknown) => {
          // The command must not wait for an interceptor that has failed.
          response.destroy();
          throw error;
        }),
    );
    shop.address = front.url;
    const verifyClient = (): boolean => shop.node.allowsExec;
    new WebSocketServer({ server: front.raw, verifyClient }).on('connection', (socket, { url = '' }) =>
      shop.execute(socket, new URL(url, front.url)),
    );
    return shop.write({ 'server.js': '' }).configure(settings, manifest);
  }

  /** The app has the value `KEY=sesame`. */
  static async deployed(settings: unknown = {}, manifest: object = {}): Promise<Shop> {
    const shop = await Shop.create(settings, manifest);
    await shop.succeed('deploy -env-file=-', 'KEY=sesame');
    return shop;
  }

  private constructor(server: MemoryServer, node: SimulatedNode) {
    this.server = server;
    this.api = server.api;
    this.node = node;
    this.disks = new VolumeDisks(server);
    // Without a mirror of its own, a command could download Node.js.
    this.environment = { NOMAD_TOKEN: server.token, STEPPE_NODE_MIRROR: this.directory };
  }

  write(files: Strings): this {
    writeFiles(this.directory, files);
    return this;
  }

  configure(steppe: unknown, manifest: object = {}): this {
    return this.write({ 'package.json': JSON.stringify({ name: 'shop', steppe, ...manifest }) });
  }

  /** Runs a command in the directory of the project, and lets the region come to rest. */
  async run(line: string, input = ''): Promise<Result> {
    const directory = process.cwd();
    const environment = { ...this.environment, NOMAD_ADDR: this.address };
    [this.changes, this.#requests] = [[], []];
    process.chdir(this.directory);
    const result = await runInMemory(line.split(' ').filter(Boolean), input, { environment }).finally(() =>
      process.chdir(directory),
    );
    await this.server.settle();
    return { ...result, changes: this.changes, requests: this.#requests };
  }

  async succeed(line: string, input = ''): Promise<Result> {
    const result = await this.run(line, input);
    if (result.code !== 0) throw new Error(`${line} has exited with ${result.code}: ${result.error}`);
    return result;
  }

  /** Is intercepted, and has the token of the commands. */
  client(namespace?: string): ApiClient {
    return new ApiClient({ address: this.address, token: this.environment['NOMAD_TOKEN'], namespace });
  }

  /** Lets something happen just before the server gets the next request of this kind. */
  before(route: string, act: () => unknown): void {
    this.intercept[route] = async () => {
      Reflect.deleteProperty(this.intercept, route);
      await act();
      return undefined;
    };
  }

  /** Holds the next rollout, and lets something happen while a command waits for it. */
  duringRollout(act: (deploymentId: string) => unknown): void {
    this.node.rollout = 'starting';
    this.before('GET /v1/job/shop/deployments', async () => {
      await this.server.settle();
      this.node.rollout = 'healthy';
      await act((await this.api.get('/v1/job/{id}/deployment', { id: 'shop' }))?.ID ?? '');
    });
  }

  /** Gives later commands a new token with this policy, or by default with all rights to the namespace `default`. */
  async useToken(Rules = TEAM_RULES): Promise<void> {
    const name = crypto.randomUUID();
    await this.api.put('/v1/acl/policy/{name}', { name }, { Name: name, Rules });
    const { SecretID } = await this.api.put('/v1/acl/token', {}, { Name: 'ci', Type: 'client', Policies: [name] });
    this.environment['NOMAD_TOKEN'] = SecretID;
  }

  /** Registers a changed copy of a job, as whoever may submit jobs can. */
  async edit(change: (job: Mutable<Job>, group: Group, task: Task) => unknown, id = 'shop'): Promise<void> {
    const job = this.job(id);
    const group = job.TaskGroups?.[0] as Group;
    change(job, group, group.Tasks?.[0] as Task);
    await this.api.put('/v1/jobs', {}, { Job: job });
    await this.server.settle();
  }

  /** Hands in the job as a release with a specification of any content, as whoever may submit jobs can. */
  async forge(Spec: Readonly<Record<string, unknown>>, Job = this.job()): Promise<void> {
    const release = {
      Job: { ...Job, Meta: { ...Job.Meta, forged: `${Job.Version}` } },
      Kind: 'code',
      CronJobs: [],
      Spec,
    } as const;
    await this.client().put(
      '/v1/steppe/app/{name}/releases',
      { name: 'shop' },
      { ...release, JobModifyIndex: Job.JobModifyIndex },
    );
    await this.server.settle();
  }

  /** Registers another version of a job, which differs only in its meta. */
  touch(id = 'shop'): Promise<void> {
    return this.edit((job) => (job.Meta = { ...job.Meta, touched: `${job.Version}` }), id);
  }

  async purge(id: string): Promise<void> {
    await this.api.delete('/v1/job/{id}', { id, purge: true });
    await this.server.settle();
  }

  /** Starts a cron task now. @returns the ID of its launch */
  async launch(id = 'shop/cron-sums'): Promise<string> {
    await this.api.put('/v1/job/{id}/periodic/force', { id });
    await this.server.settle();
    return this.jobIds().findLast((each) => each.startsWith(`${id}/`)) ?? '';
  }

  /** Creates a volume behind the back of the app. @returns its ID */
  async addVolume(
    Name: string,
    { id: NodeID } = this.node,
    Namespace = 'default',
    Parameters: Strings = {},
  ): Promise<string> {
    const capability = { AccessMode: 'single-node-multi-writer', AttachmentMode: 'file-system' } as const;
    const Volume = { Name, NodeID, Namespace, Parameters, RequestedCapabilities: [capability] };
    return (await this.api.put('/v1/volume/host/create', { namespace: Namespace }, { Volume })).Volume.ID;
  }

  /** Deletes the first volume of an app that is stopped. */
  async loseVolume(): Promise<void> {
    await this.api.delete('/v1/volume/host/{id}', { id: (await this.record()).Volumes[0]?.ID ?? '' });
  }

  async putVariable(path: string, Items: Strings = { own: 'own' }): Promise<void> {
    await this.api.put('/v1/var/{path}', { path }, { Items });
  }

  record(namespace = 'default'): Promise<App> {
    return this.api.get('/v1/steppe/app/{name}', { name: 'shop', namespace });
  }

  jobIds(): readonly string[] {
    return this.server.state
      .snapshot()
      .rows(JOBS)
      .map(({ id }) => id);
  }

  job(id = 'shop', namespace = 'default'): Mutable<Job> {
    const job = readJob(this.server.state.snapshot(), { namespace, id });
    if (job === undefined) throw new Error(`no job ${id}`);
    return JSON.parse(JSON.stringify(JOB_WIRE.encode(job), asNumbers)) as Mutable<Job>;
  }

  group(id = 'shop', at = 0): Group {
    return this.job(id).TaskGroups?.[at] as Group;
  }

  task(id = 'shop', at = 0): Task {
    return this.group(id, at).Tasks?.[0] as Task;
  }

  /** The stored values that a task would get. */
  async values(id = 'shop', at = 0): Promise<Strings> {
    const { Env, Secrets } = this.task(id, at);
    const path = Secrets?.[0]?.Path;
    const items = path === undefined ? {} : (await this.api.get('/v1/var/{path}', { path })).Items;
    const keys = Object.entries(Env ?? {}).map(
      ([name, text]) => [name, text.split('${secret.env.')[1]?.slice(0, -1)] as const,
    );
    return Object.fromEntries(
      keys.flatMap(([name, key]) => (key === undefined ? [] : [[name, items?.[key] ?? '(lost)']])),
    );
  }

  async #serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    if (request.url?.startsWith('/v1/client/volume/') === true) return this.disks.serve(request, response);
    const seen = watchRequest(request);
    const { method, path, query } = seen;
    this.#requests.push(seen);
    const reply = await (this.intercept[`${method} ${path}`] ?? this.intercept['*'])?.(seen);
    if (reply !== undefined) return send(response, reply);
    if (path.startsWith('/v1/client/fs/logs/')) {
      const text = this.node.logs[query['type'] as 'stdout' | 'stderr'].slice(Number(query['offset'] ?? 0));
      return send(response, { body: text && { Data: btoa(text) } });
    }
    if (path.startsWith('/v1/client/allocation/') && path.endsWith('/checks') && this.node.rollout === 'healthy') {
      const check = {
        Check: 'ready',
        Mode: 'healthiness',
        Status: 'success',
        Timestamp: Math.ceil(Date.now() / 1_000),
      };
      return send(response, { body: { check } });
    }
    const before = this.server.state.snapshot();
    response.once('finish', () => {
      if (method === 'GET' || response.statusCode >= 300) return;
      const change = describeWrite(seen, before, this.server.state.snapshot());
      if (change !== undefined) this.changes.push(change);
    });
    this.server.agent.requestHandler(request, response);
  }
}

const asNumbers = (_: string, value: unknown): unknown => (typeof value === 'bigint' ? Number(value) : value);

function send(response: ServerResponse, { status = 200, index = 7, headers, body = {} }: ScriptedReply): void {
  response.writeHead(status, { 'X-Nomad-Index': `${index}`, ...headers });
  response.end(typeof body === 'string' || Buffer.isBuffer(body) ? body : JSON.stringify(body));
}

/** Ends the pauses between a command's attempts at once. Its time limits are longer, and stay. */
export function skipPauses(): void {
  jest.spyOn(SystemClock.prototype, 'setTimer').mockImplementation((ms, callback) => {
    const timer = setTimeout(callback, ms <= 2_000 ? 0 : ms);
    return { cancel: () => clearTimeout(timer) };
  });
}
