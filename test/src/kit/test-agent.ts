import { defaultAgentConfig, resolveAddresses, withSettings, type AgentConfig, type Layer } from '@steppe/config';
import type { Clock } from '@steppe/runtime/di';
import type { ContainerModule } from 'inversify';
import { createHash } from 'node:crypto';
import { startEmbeddedAgent, type EmbeddedAgent } from './embedded-agent.js';
import type { App } from './programs.js';

/** A reply that was read completely. */
interface Reply {
  readonly status: number;
  readonly headers: Headers;
  readonly text: string;
  readonly json: () => never;
}

export interface TestAgentOptions {
  /** Merged into the default settings of this kind of agent. */
  readonly settings?: Layer;
  readonly clock?: Clock;
  readonly modules?: readonly ContainerModule[];
  readonly environment?: Readonly<Record<string, string | undefined>>;
  /** Maximum number of scheduler workers; default: the number of CPUs. */
  readonly cpuCount?: number;
  /** Enables ACLs with these tokens and their rules, in addition to the management token `root`. */
  readonly tokens?: Readonly<Record<string, string>>;
  readonly readConfig?: () => Promise<AgentConfig>;
  /** The built web console; without it, there is none. */
  readonly consoleFolder?: string;
}

export interface TestAgent extends EmbeddedAgent {
  readonly url: string;
  readonly config: AgentConfig;
  request(path: string, init?: RequestInit & { readonly token?: string }): Promise<Reply>;
  stop(): Promise<void>;
}

/** Where agents look for container engines; the tests are started with places where there are none. */
const { DOCKER_HOST, CONTAINER_HOST } = process.env;
const ENGINES = { DOCKER_HOST, CONTAINER_HOST };

/** The system chooses free ports, so that any number of agents can run side by side. */
const ANY_PORTS: Layer = { ports: { http: 0, rpc: 0, serf: 0 } };
const LOOPBACK: Layer = {
  bindAddr: '127.0.0.1',
  // With ACLs, even development agents would need a key to join each other.
  insecure: true,
  limits: { httpMaxConnsPerClient: 0 },
  advertise: { http: '127.0.0.1', rpc: '127.0.0.1', serf: '127.0.0.1' },
};
const SERVER: Layer = { server: { enabled: true, bootstrapExpect: 1, clientIntroduction: { enforcement: 'warn' } } };
const CLIENT: Layer = { client: { enabled: true } };

/** Starts an agent with both roles, like `-dev`. */
export const startDevAgent = (options: TestAgentOptions = {}): Promise<TestAgent> =>
  start(
    [SERVER, CLIENT, { enableDebug: true, logLevel: 'DEBUG', telemetry: { prometheusMetrics: true } }],
    options,
    'server',
  );

/** Starts an agent with only the server role. */
export const startServerAgent = (options: TestAgentOptions = {}): Promise<TestAgent> =>
  start([SERVER], options, 'server');

/** Starts an agent with only the client role, using the worker app. */
export const startWorkerAgent = (options: TestAgentOptions = {}): Promise<TestAgent> =>
  start([CLIENT], options, 'worker');

async function start(kind: readonly Layer[], options: TestAgentOptions, app: App): Promise<TestAgent> {
  const { tokens = {} } = options;
  const acl: Layer = options.tokens === undefined ? {} : { acl: { enabled: true, tokenMinExpirationTtlMs: 1 } };
  const layers = [LOOPBACK, ...kind, options.settings ?? {}, acl];
  const merged = layers.reduce(withSettings, { ...defaultAgentConfig(), devMode: true });
  // Port zero is not valid in a configuration, so it is set afterwards.
  const config = resolveAddresses({ ...merged, ports: ANY_PORTS['ports'] as AgentConfig['ports'] }, () => []);
  const machine = {
    ...(options.readConfig === undefined ? {} : { readConfig: options.readConfig }),
    ...(options.environment === undefined ? {} : { environment: { ...ENGINES, ...options.environment } }),
    ...(options.cpuCount === undefined ? {} : { cpuCount: options.cpuCount }),
    ...(options.consoleFolder === undefined ? {} : { consoleFolder: options.consoleFolder }),
  };
  const embedded = await startEmbeddedAgent({
    app,
    config,
    clock: options.clock,
    modules: options.modules ?? [],
    machine,
  });
  const { agent } = embedded;
  const address = agent.httpAddresses[0];
  const url = `http${config.tls.http ? 's' : ''}://127.0.0.1:${address?.port}`;
  const request: TestAgent['request'] = async (path, { token, ...init } = {}) => {
    const headers = {
      // Saves the work of compressing every reply. Other tests ask for compressed ones.
      'Accept-Encoding': 'identity',
      ...(init.headers as Record<string, string> | undefined),
      ...(token === undefined ? {} : { 'X-Nomad-Token': presented(token, tokens) }),
    };
    const response = await fetch(url + path, { redirect: 'manual', ...init, headers });
    const text = await response.text();
    return { status: response.status, headers: response.headers, text, json: () => JSON.parse(text) as never };
  };
  if (options.tokens !== undefined && config.server.enabled) await grant(request, tokens);
  return { ...embedded, url, config, stop: () => agent.stop(), request };
}

/** The secret of a named token. */
export function secretOf(name: string): string {
  const digits = createHash('sha256').update(name).digest('hex');
  return digits.replace(/^(.{8})(.{4})(.{4})(.{4})(.{12}).*$/, '$1-$2-$3-$4-$5');
}

/**
 * Maps `root` to the management token, `unknown` to an unknown one, `expired` to an expired one, and other names to their
 * tokens.
 */
const presented = (name: string, tokens: object): string =>
  name in tokens || ['root', 'unknown', 'expired'].includes(name) ? secretOf(name) : name;

/** Creates the management token `root`, a policy and a token for each name, and an expired token. */
async function grant(request: TestAgent['request'], tokens: Readonly<Record<string, string>>): Promise<void> {
  const put = async (path: string, body: object): Promise<void> => {
    const reply = await request(path, { method: 'PUT', token: 'root', body: JSON.stringify(body) });
    if (reply.status !== 200) throw new Error(`${path}: ${reply.text}`);
  };
  await put('/v1/acl/bootstrap', { BootstrapSecret: secretOf('root') });
  const give = async (name: string, rest: object): Promise<void> => {
    const AccessorID = secretOf(`accessor of ${name}`);
    const token = { AccessorID, SecretID: secretOf(name), Type: 'client', Name: name, Policies: [name], ...rest };
    await put(`/v1/acl/token/${AccessorID}`, token);
  };
  for (const [name, Rules] of Object.entries(tokens)) {
    await put(`/v1/acl/policy/${name}`, { Name: name, Rules });
    await give(name, {});
  }
  // Expires before any request can use it.
  await give('expired', { ExpirationTTL: '1ms' });
}

/** Tokens with one permission each, used by many tests. */
export const SPEC_TOKENS = {
  unrelated: 'agent { policy = "deny" } node { policy = "deny" }',
  'node-read': 'agent { policy = "deny" } node { policy = "read" }',
  'node-write': 'agent { policy = "deny" } node { policy = "write" }',
  'agent-read': 'agent { policy = "read" } node { policy = "deny" }',
  'agent-write': 'agent { policy = "write" } node { policy = "deny" }',
} as const satisfies Readonly<Record<string, string>>;
