import { SeededRandom } from '@steppe/testing';
import { Agent as ConnectionPool, request, type IncomingMessage } from 'node:http';
import { gunzipSync, inflateRawSync } from 'node:zlib';
import { isExpectedError } from './expected-errors.js';

const CONCURRENCY = 16;
/** Streams, long polls and calls to other addresses are aborted after this time, in milliseconds. */
const LASTING_MS = 300;
/** Time limit for all other requests, which should respond immediately even on a busy machine. */
const HANGING_MS = 120_000;

interface Generated {
  readonly method: string;
  readonly path: string;
  readonly headers: Record<string, string>;
  readonly body: string | undefined;
}

const METHODS = [
  'GET',
  'GET',
  'GET',
  'PUT',
  'PUT',
  'POST',
  'DELETE',
  'HEAD',
  'OPTIONS',
  'PATCH',
  'TRACE',
  'FOO',
  'PROPFIND',
];
/** Values for parameters. None of them makes the agent contact another machine. */
const VALUES = [
  '',
  'true',
  'false',
  'maybe',
  '0',
  '1',
  '-1',
  '1e3',
  '007',
  '18446744073709551615',
  '18446744073709551616',
  '99999999999999999999999',
  '5ms',
  '1h',
  '60foo',
  '-5m',
  'leader',
  'global',
  'elsewhere',
  'warn',
  'loud',
  'x'.repeat(3_000),
  '%00',
  '../..',
  "'",
  '"',
  '<script>',
  '\u{1F600}',
  '0b7c4c3e-51a8-4a5c-8d0e-3f6f8d4b2a71',
  'nomad',
  'nomad.socket',
  'docker',
];
const ADDRESSES = [
  '127.98.7.15:1',
  '127.254.253.252',
  '[::1]:1',
  '127.0.0.1:99999',
  ':',
  '',
  'a/127.98.7.15:1',
  '/',
  '[',
  '127.98.7.15:1:1',
];
const BODIES = [
  '',
  '{}',
  '[]',
  'null',
  '{',
  '"x"',
  '{"Key":1}',
  '{"Key":"%%%"}',
  '{"Key":"AAAAAAAAAAAAAAAAAAAAAA=="}',
  '{"num_schedulers":-1}',
  '{"num_schedulers":1,"enabled_schedulers":["_core"]}',
  '{"num_schedulers":1e400,"enabled_schedulers":[1]}',
  '{"enabled_schedulers":"_core"}',
  '['.repeat(50_000),
  '\u0000\u0001',
  '{"a":1}{"b":2}',
];

const PARTS: readonly unknown[] = [
  '',
  'x',
  'ä\u0000',
  'y'.repeat(5_000),
  '${attr.kernel.name}',
  '../x',
  '[',
  '0x1F',
  '5s',
  -1,
  0,
  1.5,
  2 ** 53,
  1e300,
  true,
  false,
  null,
  [],
  {},
  [[]],
  [null],
  { '': null },
  { __proto__: 1, constructor: {} },
  [1, 'a', {}],
];

const TASK = {
  Name: 't',
  Driver: 'raw_exec',
  Config: { command: 'true', args: ['a'] },
  Env: { A: 'b' },
  Resources: { CPU: 100, MemoryMB: 30, Devices: [{ Name: 'gpu', Count: 1, Constraints: [{ Operand: 'is_set' }] }] },
  Services: [{ Name: 's', PortLabel: 'http', Checks: [{ Type: 'http', Path: '/', Interval: 1e10, Timeout: 1e9 }] }],
  Templates: [{ EmbeddedTmpl: 'x', DestPath: 'local/x', Perms: '0644', Wait: { Min: 1, Max: 2 } }],
  Artifacts: [{ GetterSource: 'x', GetterOptions: { checksum: 'md5:00' } }],
  Identities: [{ Name: 'a', Audience: ['b'], TTL: 1e12 }],
  LogConfig: { MaxFiles: 1, MaxFileSizeMB: 1 },
  Lifecycle: { Hook: 'prestart', Sidecar: false },
  VolumeMounts: [{ Volume: 'v', Destination: '/v' }],
};
const JOB = {
  ID: 'fuzz',
  Type: 'batch',
  Datacenters: ['dc1'],
  Constraints: [{ LTarget: '${node.class}', Operand: 'regexp', RTarget: 'a' }],
  Spreads: [{ Attribute: '${node.datacenter}', Weight: 50, SpreadTarget: [{ Value: 'a', Percent: 50 }] }],
  Periodic: { Specs: ['@daily'], TimeZone: 'UTC' },
  Meta: { a: 'b' },
  TaskGroups: [
    {
      Name: 'g',
      // No allocations, because the machine must not run random tasks.
      Count: 0,
      Networks: [{ Mode: 'host', DynamicPorts: [{ Label: 'http', To: 80 }] }],
      Volumes: { v: { Type: 'host', Source: 'x' } },
      RestartPolicy: { Attempts: 1, Interval: 1e10, Delay: 1e9, Mode: 'fail' },
      ReschedulePolicy: { Attempts: 1, Interval: 1e12, Delay: 1e10, DelayFunction: 'fibonacci', MaxDelay: 1e11 },
      Scaling: { Min: 0, Max: 3, Policy: { a: [{}] } },
      Tasks: [TASK],
    },
  ],
};
/** Valid bodies for some routes. */
const TAKEN: readonly (readonly [RegExp, unknown])[] = [
  [
    /jobs\/parse/,
    { JobHCL: 'job "x" { group "g" { task "t" { driver = "d" } } }', Variables: 'a = 1', Canonicalize: true },
  ],
  [/\/scale/, { Count: 1, Target: { Group: 'g' }, Meta: { a: 1 } }],
  [/\/(revert|stable)/, { JobID: 'fuzz', JobVersion: 0, Stable: true }],
  [/\/tag/, { Version: 0, Description: 'd' }],
  [/v1\/deployment/, { DeploymentID: 'x', All: true, Groups: ['g'], Pause: true, HealthyAllocationIDs: ['x'] }],
  [/\/evaluate/, { JobID: 'fuzz', EvalOptions: { ForceReschedule: true } }],
  [/\/v1\/(jobs|job|validate)/, { Job: JOB, EnforceIndex: false, Submission: { Source: 'x', Format: 'hcl2' } }],
  [/acl\/polic/, { Name: 'p', Rules: 'node { policy = "read" }', JobACL: { Namespace: 'default' } }],
  [/acl\/role/, { Name: 'r', Policies: [{ Name: 'p' }] }],
  [/acl\/token/, { Name: 't', Type: 'client', Policies: ['p'], Roles: [{ Name: 'r' }], ExpirationTTL: '1h' }],
  [
    /namespace/,
    { Name: 'n', Capabilities: { EnabledTaskDrivers: ['a'] }, NodePoolConfiguration: { Default: 'default' } },
  ],
  [/node\/pool/, { Name: 'n', SchedulerConfiguration: { SchedulerAlgorithm: 'spread' } }],
  [/drain/, { DrainSpec: { Deadline: 1e9, IgnoreSystemJobs: true }, MarkEligible: true, Meta: { a: 'b' } }],
  [/eligibility/, { Eligibility: 'eligible' }],
  [/scheduler\/configuration/, { SchedulerAlgorithm: 'binpack', PreemptionConfig: { BatchSchedulerEnabled: true } }],
  [/search/, { Prefix: 'f', Text: 'f', Context: 'jobs' }],
  [/log-level/, { Level: 'warn', Logger: 'http', DurationSeconds: 1 }],
];
const PARAMETERS = [
  'pretty',
  'stale',
  'consistent',
  'region',
  'index',
  'wait',
  'per_page',
  'next_token',
  'reverse',
  'prefix',
  'filter',
  'namespace',
  'type',
  'node',
  'prune',
  'node_id',
  'client_id',
  'server_id',
  'log_level',
  'log_json',
  'plain',
  'log_include_location',
  'on_disk',
  'follow',
  'logs_since',
  'service_name',
  'debug',
  'gc',
  'format',
  'os',
  'resources',
];

export interface FuzzedRoute {
  readonly path: string;
  readonly methods: 'any' | readonly string[];
}

/** Generates requests that are similar to valid ones, with modified paths, parameters and bodies. */
class RequestGenerator {
  readonly #random: SeededRandom;
  readonly #routes: readonly FuzzedRoute[];

  constructor(seed: number, routes: readonly FuzzedRoute[]) {
    this.#random = new SeededRandom(seed);
    this.#routes = routes;
  }

  next(): Generated {
    const route = this.#pick(this.#routes);
    const method = this.#pick(route.methods !== 'any' && this.#chance(0.8) ? route.methods : METHODS);
    const isBodied = ['PUT', 'POST', 'DELETE', 'PATCH', 'FOO'].includes(method) && this.#chance(0.7);
    const path = this.#path(route.path);
    return {
      method,
      path: path + this.#search(),
      headers: this.#headers(),
      body: isBodied ? this.#body(path) : undefined,
    };
  }

  /** In half of the cases, returns a valid body of the route with modifications. */
  #body(path: string): string {
    const [, takes] = TAKEN.find(([pattern]) => pattern.test(path)) ?? [];
    return takes === undefined || this.#chance(0.5) ? this.#pick(BODIES) : JSON.stringify(this.#bent(takes));
  }

  /** Returns the value with some of its parts modified. */
  #bent(value: unknown): unknown {
    if (this.#chance(0.04)) return this.#pick(PARTS);
    if (Array.isArray(value)) return value.map((item) => this.#bent(item));
    if (typeof value !== 'object' || value === null) return value;
    return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, this.#bent(item)]));
  }

  #path(pattern: string): string {
    const route = pattern
      .replace(/:\w+\+?/g, () => encodeURIComponent(this.#pick(VALUES)))
      .replace('*', () =>
        this.#pick([
          '',
          'list',
          'install',
          'use',
          'remove',
          'heap',
          'goroutine',
          'cmdline',
          'threadcreate',
          'nope',
          'a/b',
          '%2e%2e/x',
        ]),
      );
    if (this.#chance(0.85)) return route;
    return this.#pick([
      `${route}/`,
      route.toUpperCase(),
      `/${route}`,
      route.replace('/v1', '/v1/./'),
      `${route}%20`,
      '/',
      '/v2/x',
      '/v1/../../etc/passwd',
      '*',
    ]);
  }

  #search(): string {
    const count = Math.floor(this.#random.next() * 4);
    const pairs = Array.from({ length: count }, () => {
      if (this.#chance(0.1)) return `address=${encodeURIComponent(this.#pick(ADDRESSES))}`;
      const value = this.#pick(VALUES);
      return `${this.#pick(PARAMETERS)}=${this.#chance(0.9) ? encodeURIComponent(value) : value.replace(/[^!-~]/gu, '')}`;
    });
    // Captures take the requested time, so it is kept short.
    return count === 0 ? '' : `?${[...pairs, 'seconds=0'].join('&')}`;
  }

  #headers(): Record<string, string> {
    const headers: Record<string, string> = {};
    if (this.#chance(0.3))
      headers['Accept-Encoding'] = this.#pick(['gzip', 'deflate', 'br', 'gzip;q=0', '*', ',,,', 'gzip, deflate']);
    if (this.#chance(0.2)) headers['X-Nomad-Token'] = this.#pick(['', 'x', ' y ', 'z'.repeat(10_000)]);
    if (this.#chance(0.2))
      headers['Authorization'] = this.#pick(['Bearer', 'Bearer x', 'Basic eA==', 'x', 'bearer  y']);
    if (this.#chance(0.05)) headers['Upgrade'] = 'websocket';
    if (this.#chance(0.05)) headers['Expect'] = '100-continue';
    if (this.#chance(0.05)) headers['X-Long'] = 'h'.repeat(60_000);
    return headers;
  }

  #pick<T>(items: readonly T[]): T {
    return items[Math.floor(this.#random.next() * items.length)] as T;
  }

  #chance(probability: number): boolean {
    return this.#random.next() < probability;
  }
}

interface Target {
  readonly port: number;
  readonly pool: ConnectionPool;
}

type Outcome =
  | { readonly status: number; readonly text: string }
  | { readonly left: true }
  | { readonly broken: string };

function send({ method, path, headers, body }: Generated, { port, pool }: Target): Promise<Outcome> {
  return new Promise((resolve) => {
    const outgoing = request({ host: '127.0.0.1', port, method, path, headers, agent: pool }, (response) => {
      const chunks: Buffer[] = [];
      response.on('data', (chunk: Buffer) => chunks.push(chunk));
      response.on('error', () => undefined);
      response.once('end', () =>
        finish({ status: response.statusCode ?? 0, text: decoded(response, Buffer.concat(chunks)) }),
      );
      response.once('close', () => finish({ left: true }));
    });
    const timer = setTimeout(
      () => {
        finish({ left: true });
        outgoing.destroy();
      },
      mayLast(path) ? LASTING_MS : HANGING_MS,
    );
    const finish = (outcome: Outcome): void => {
      clearTimeout(timer);
      resolve(outcome);
    };
    outgoing.once('error', (error: NodeJS.ErrnoException) => finish({ broken: error.code ?? error.message }));
    // A rejected request may close the connection before it has been sent completely.
    outgoing.once('upgrade', (_, socket) => socket.destroy());
    outgoing.end(body);
  });
}

const mayLast = (path: string): boolean =>
  /monitor|event\/stream|index=|pprof\/(profile|trace)|agent\/(join|servers)/i.test(path);

function decoded({ headers }: IncomingMessage, body: Buffer): string {
  if (body.length === 0) return '';
  if (headers['content-encoding'] === 'gzip') return gunzipSync(body).toString();
  return (headers['content-encoding'] === 'deflate' ? inflateRawSync(body) : body).toString();
}

/** The reason why a result is not acceptable; `undefined` if it is. */
function objection({ method, path }: Generated, outcome: Outcome): string | undefined {
  if ('left' in outcome) return mayLast(path) ? undefined : 'did not answer in time';
  if ('broken' in outcome) return outcome.broken;
  if (outcome.status < 500 || method === 'HEAD' || isExpectedError(outcome.text)) return undefined;
  return `${outcome.status} ${outcome.text.slice(0, 200)}`;
}

export interface RequestFuzzReport {
  /** Number of responses by status. */
  readonly statuses: ReadonlyMap<number, number>;
  /** Requests with an unacceptable result, and the reasons. */
  readonly objections: readonly string[];
}

/**
 * Sends requests to an agent that is used for nothing else.
 * @param routes - routes of the agent
 */
export async function fuzzRequests(
  { port, routes }: { readonly port: number; readonly routes: readonly FuzzedRoute[] },
  { requests, seed }: { readonly requests: number; readonly seed: number },
): Promise<RequestFuzzReport> {
  const generator = new RequestGenerator(seed, routes);
  const pool = new ConnectionPool({ keepAlive: true, maxSockets: CONCURRENCY });
  const statuses = new Map<number, number>();
  const objections: string[] = [];
  let sent = 0;
  const worker = async (): Promise<void> => {
    while (sent < requests) {
      sent += 1;
      const generated = generator.next();
      const outcome = await send(generated, { port, pool });
      if ('status' in outcome) statuses.set(outcome.status, (statuses.get(outcome.status) ?? 0) + 1);
      const problem = objection(generated, outcome);
      if (problem === undefined) continue;
      const { method, path, body = '' } = generated;
      objections.push(`${method} ${path.slice(0, 200)} ${body.slice(0, 2_000)}: ${problem}`);
    }
  };
  await Promise.all(Array.from({ length: CONCURRENCY }, worker));
  pool.destroy();
  return { statuses, objections };
}
