import { LOG_LEVELS } from '@steppe/runtime';
import { configError } from '../errors.js';
import { isJoinQuery } from '../join/join-query.js';
import { INTEGRATION_FLAGS, integrationSettings } from './integration-flags.js';
import type { Layer } from '../schema/layer.js';
import {
  goQuote,
  isSteppeError,
  parseGoDuration,
  parseGoFlags,
  Secret,
  type FlagTable,
  type FlagValues,
} from '@steppe/values';

/** The flags of `steppe agent`, named as in Nomad. */
export const AGENT_FLAGS = {
  dev: { kind: 'bool', usage: 'run both roles on loopback, with nothing persisted' },
  config: {
    kind: 'strings',
    value: 'file or directory',
    usage: 'configuration file or directory; may be repeated, later ones take precedence',
  },
  server: { kind: 'bool', usage: 'enable the server role' },
  client: { kind: 'bool', usage: 'enable the client role' },
  bind: { kind: 'string', usage: 'address to listen on' },
  node: { kind: 'string', usage: 'name of the agent; defaults to the host name' },
  region: { kind: 'string', usage: 'region of the agent' },
  dc: { kind: 'string', usage: 'datacenter of the agent' },
  'data-dir': { kind: 'string', value: 'directory', usage: 'directory for persistent data' },
  'plugin-dir': { kind: 'string', value: 'directory', usage: 'no effect' },
  'state-dir': { kind: 'string', value: 'directory', usage: 'directory for client state' },
  'alloc-dir': { kind: 'string', value: 'directory', usage: 'directory of allocations' },
  'alloc-mounts-dir': { kind: 'string', value: 'directory', usage: 'no effect' },
  'log-level': { kind: 'string', oneOf: LOG_LEVELS, usage: 'trace, debug, info, warn, error or off' },
  'log-json': { kind: 'bool', usage: 'log lines as JSON' },
  'log-include-location': { kind: 'bool', usage: 'log source locations' },
  'bootstrap-expect': { kind: 'int', usage: 'number of servers to wait for before electing a leader' },
  rejoin: { kind: 'bool', usage: 'rejoin the cluster after a previous leave' },
  join: { kind: 'strings', usage: 'address to join at start; may be repeated' },
  'retry-join': { kind: 'strings', usage: 'address to join, with retries; may be repeated' },
  'retry-max': { kind: 'int', usage: 'maximum number of join attempts; 0 means unlimited' },
  'retry-interval': { kind: 'string', usage: 'time between retries' },
  'raft-protocol': { kind: 'int', usage: 'no effect' },
  encrypt: { kind: 'string', usage: 'gossip encryption key, base64' },
  'authoritative-region': {
    kind: 'string',
    value: 'region',
    usage: 'region that manages ACL tokens and policies for all regions',
  },
  servers: { kind: 'strings', usage: 'address of a server; may be repeated or comma separated' },
  'node-class': { kind: 'string', usage: 'class of the client node' },
  'node-pool': { kind: 'string', value: 'node pool', usage: 'pool of the client node' },
  meta: { kind: 'strings', usage: 'key=value of the client node; may be repeated or comma separated' },
  'network-interface': { kind: 'string', usage: 'network interface of the client node' },
  'preferred-address-family': {
    kind: 'string',
    oneOf: ['ipv4', 'ipv6'],
    usage: 'preferred address family for ports',
  },
  'host-volumes-dir': { kind: 'string', value: 'directory', usage: 'directory for dynamic host volumes' },
  'host-volume-plugin-dir': { kind: 'string', value: 'directory', usage: 'no effect' },
  'network-speed': { kind: 'int', usage: 'speed of that interface, Mbit/s' },
  'cpu-total-compute': { kind: 'int', usage: 'total CPU of the client node, MHz' },
  'client-key': {
    kind: 'string',
    value: 'key',
    usage: 'key with which a client agent authenticates itself without TLS',
  },
  'stop-tasks': {
    kind: 'bool',
    usage: 'stop the tasks that a stopped agent has left running, and exit; the next agent starts them again',
  },
  'check-extensions': {
    kind: 'bool',
    usage: 'load the extensions, print their mistakes, and exit; starts nothing, and leaves data_dir alone',
  },
  'client-intro-token': { kind: 'string', usage: 'introduction token with which a new node registers' },
  'acl-enabled': { kind: 'bool', usage: 'enable ACLs' },
  'acl-replication-token': { kind: 'string', usage: 'token to replicate ACLs with' },
  eventlog: { kind: 'bool', usage: 'no effect' },
  'eventlog-level': { kind: 'string', usage: 'no effect' },
  ...INTEGRATION_FLAGS,
} as const;

/** Flags that only concern the server role, or that choose the roles. */
const SERVER_FLAGS: ReadonlySet<string> = new Set([
  'dev',
  'server',
  'client',
  'bootstrap-expect',
  'rejoin',
  'join',
  'retry-join',
  'retry-max',
  'retry-interval',
  'raft-protocol',
  'authoritative-region',
  'acl-replication-token',
]);

/** The flags that matter to an agent with only the client role. */
export const CLIENT_AGENT_FLAGS: FlagTable = Object.fromEntries(
  Object.entries(AGENT_FLAGS).filter(([name]) => !SERVER_FLAGS.has(name)),
);

export type AgentFlags = FlagValues<typeof AGENT_FLAGS>;

/** @throws FLAG_INVALID, also for positional arguments, which the command does not accept */
export function parseAgentFlags(args: readonly string[]): AgentFlags {
  const { values, args: rest } = parseGoFlags(args, AGENT_FLAGS);
  // The argument is probably a part of the entry, and may be its secret.
  if (rest.length > 0 && values['retry-join']?.some(isJoinQuery))
    throw configError(
      { code: 'FLAG_INVALID', flag: 'retry-join' },
      'unexpected argument; quote the whole value of -retry-join',
    );
  if (rest[0] !== undefined)
    throw configError({ code: 'FLAG_INVALID', flag: rest[0] }, `unexpected argument: ${rest[0]}`);
  return values;
}

/** The flags as a configuration layer. @throws FLAG_INVALID naming flag and value */
export function flagsLayer(flags: AgentFlags): Layer {
  return defined({
    bindAddr: flags.bind,
    name: flags.node,
    region: flags.region,
    datacenter: flags.dc,
    dataDir: flags['data-dir'],
    pluginDir: flags['plugin-dir'],
    logLevel: flags['log-level'],
    logJson: flags['log-json'],
    logIncludeLocation: flags['log-include-location'],
    server: defined({
      enabled: flags.server,
      bootstrapExpect: flags['bootstrap-expect'],
      rejoinAfterLeave: flags.rejoin,
      raftProtocol: flags['raft-protocol'],
      encrypt: secretOf(flags.encrypt),
      authoritativeRegion: flags['authoritative-region'],
      serverJoin: defined({
        startJoin: flags.join,
        retryJoin: flags['retry-join'],
        retryMax: flags['retry-max'],
        retryIntervalMs: durationOf('retry-interval', flags['retry-interval']),
      }),
    }),
    client: defined({
      enabled: flags.client,
      stateDir: flags['state-dir'],
      allocDir: flags['alloc-dir'],
      allocMountsDir: flags['alloc-mounts-dir'],
      servers: flags.servers?.flatMap((list) => list.split(',')),
      nodeClass: flags['node-class'],
      nodePool: flags['node-pool'],
      meta: metaOf(flags.meta),
      networkInterface: flags['network-interface'],
      preferredAddressFamily: flags['preferred-address-family'],
      hostVolumesDir: flags['host-volumes-dir'],
      hostVolumePluginDir: flags['host-volume-plugin-dir'],
      networkSpeed: flags['network-speed'],
      cpuTotalCompute: flags['cpu-total-compute'],
      introToken: secretOf(flags['client-intro-token']),
      key: secretOf(flags['client-key']),
    }),
    acl: defined({ enabled: flags['acl-enabled'], replicationToken: secretOf(flags['acl-replication-token']) }),
    eventlog: ifAny(defined({ enabled: flags.eventlog, level: flags['eventlog-level'] })),
    vault: named(integrationSettings('vault', flags)),
    consul: named(integrationSettings('consul', flags)),
  });
}

type Environment = Readonly<Record<string, string | undefined>>;

/** Settings from environment variables; every file overrides them. `STEPPE_X` takes precedence over `NOMAD_X`. */
export function environmentLayer(environment: Environment): Layer {
  return defined({
    consul: named({ address: environment['CONSUL_HTTP_ADDR'] }),
    vault: named({ namespace: environment['VAULT_NAMESPACE'] }),
    server: defined({
      licenseEnv: secretOf(ownVariable(environment, 'LICENSE')),
      licensePath: ownVariable(environment, 'LICENSE_PATH'),
    }),
  });
}

/** The only variable that overrides flags and files. */
export function overridingEnvironmentLayer(environment: Environment): Layer {
  return defined({ client: defined({ introToken: secretOf(ownVariable(environment, 'CLIENT_INTRO_TOKEN')) }) });
}

const ownVariable = (environment: Environment, name: string): string | undefined =>
  environment[`STEPPE_${name}`] ?? environment[`NOMAD_${name}`];

const secretOf = (text: string | undefined): Secret | undefined => (text === undefined ? undefined : new Secret(text));

function named(settings: Readonly<Record<string, unknown>>) {
  const given = defined(settings);
  return Object.keys(given).length === 0 ? undefined : [{ name: 'default', settings: given }];
}

function durationOf(flag: string, text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  try {
    return Number(parseGoDuration(text)) / 1e6;
  } catch (error) {
    if (!isSteppeError(error, 'DURATION_INVALID')) throw error;
    throw configError(
      { code: 'FLAG_INVALID', flag },
      `invalid value ${goQuote(text)} for flag -${flag}: ${error.message}`,
    );
  }
}

function metaOf(pairs: readonly string[] | undefined): Readonly<Record<string, string>> | undefined {
  if (pairs === undefined) return undefined;
  return Object.fromEntries(
    pairs
      .flatMap((list) => list.split(','))
      .map((pair) => {
        const mark = pair.indexOf('=');
        if (mark < 1)
          throw configError({ code: 'FLAG_INVALID', flag: 'meta' }, `Error parsing Client.Meta value: ${pair}`);
        return [pair.slice(0, mark), pair.slice(mark + 1)];
      }),
  );
}

const ifAny = (layer: Layer): Layer | undefined => (Object.keys(layer).length === 0 ? undefined : layer);

/** Removes settings that were not given. */
function defined(settings: Readonly<Record<string, unknown>>): Layer {
  return Object.fromEntries(Object.entries(settings).filter(([, value]) => value !== undefined));
}
