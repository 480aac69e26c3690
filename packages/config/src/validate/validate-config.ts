import { parseCores } from '@steppe/values/internal';
import { isIP } from 'node:net';
import { isAbsolute } from 'node:path';
import { configError } from '../errors.js';
import { joinProblem, joinWarnings } from '../join/join-entries.js';
import type { AgentConfig } from '../schema/agent-schema.js';
import { artifactSettings } from '../schema/artifact-settings.js';
import { consulSettings, consulUrl } from '../schema/consul-settings.js';
import { statsdProblem, statsdWarnings } from '../schema/statsd-settings.js';
import { unknownCipher } from './cipher-suites.js';
import { clientIntroductionProblem } from './client-introduction.js';
import { clientKeyProblem, clientKeyWarning } from './client-key.js';
import { dnsProblem, dnsWarnings } from './dns-block.js';
import { extensionProblem, pluginWarnings } from './extension-blocks.js';
import { issuingProblem, issuingWarnings } from './issuing-settings.js';
import { otlpProblem, otlpWarnings } from './otlp-block.js';
import { safeguardProblem } from './safeguards.js';
import { taskOptionWarnings } from './task-options.js';
import { unreadSettingWarnings } from './unread-settings.js';
import { unusedTlsWarnings } from './unused-tls.js';
import { vaultConnectionProblem, vaultConnectionWarnings } from './vault-connection.js';
import { vaultIdentityProblem, vaultIdentityWarnings } from './vault-identity.js';

export interface ValidationOptions {
  /** Number of logical CPUs of the machine, the maximum number of scheduler workers. */
  readonly cpuCount: number;
}

type Rule = (config: AgentConfig, options: ValidationOptions) => readonly [key: string, message: string] | undefined;

const ENCRYPT_KEY_BYTES: ReadonlySet<number> = new Set([16, 24, 32]);
const MIN_RPC_CONNECTIONS = 25;
/** With a lower threshold, the ordinary work of an agent would count as stalls. */
const MIN_STALL_MS = 20;
const MAX_PROFILE_HISTORY_MS = 3_600_000;

/** The rules that a configuration must satisfy, in the order they are checked. */
const RULES: readonly Rule[] = [
  ({ server, client }) =>
    server.enabled || client.enabled
      ? undefined
      : ['server.enabled', 'Must specify either server, client or dev mode for the agent.'],
  ({ region }) => (region.includes('\0') ? ['region', 'Region contains invalid characters'] : undefined),
  ({ datacenter }) =>
    /[\0*]/.test(datacenter) ? ['datacenter', "Datacenter contains invalid characters (null or '*')"] : undefined,
  (config) => relativeDir(config),
  ({ server, dataDir, devMode }) =>
    server.enabled && dataDir === '' && !devMode
      ? ['data_dir', 'Must specify "data_dir" config option or "data-dir" CLI flag']
      : undefined,
  ({ client, dataDir, pluginDir, devMode }) =>
    client.enabled &&
    dataDir === '' &&
    !devMode &&
    [client.stateDir, client.allocDir, client.allocMountsDir, pluginDir].includes('')
      ? ['data_dir', 'Must specify the state, alloc-dir, alloc-mounts-dir and plugin-dir if data-dir is omitted.']
      : undefined,
  ({ server }) =>
    server.bootstrapExpect > 0 && !server.enabled
      ? ['server.bootstrap_expect', 'Bootstrap requires server mode to be enabled']
      : undefined,
  clientKeyProblem,
  extensionProblem,
  safeguardProblem,
  issuingProblem,
  ({ server }) => encryptKey(server.encrypt.reveal()),
  ({ server }) => joinedTwice(server),
  joinProblem,
  clientIntroductionProblem,
  vaultConnectionProblem,
  vaultIdentityProblem,
  ({ client }) => {
    const key = Object.keys(client.meta).find((name) => name === '' || /[\s\0]|^\.|\.$|\.\./.test(name));
    return key === undefined ? undefined : ['client.meta', `Invalid Client.Meta key: ${key}`];
  },
  ({ client }) => nodePool(client.nodePool),
  ({ client }) => portRange(client.minDynamicPort, client.maxDynamicPort),
  ({ client }) => coreList('reservable_cores', client.reservableCores),
  ({ client }) => coreList('reserved.cores', client.reserved.cores),
  ({ client }) => hostNetworkRange(client.hostNetwork),
  ({ client }) => bridge(client),
  ({ client }) => isolationPaths(client.artifact),
  ({ client }) => credentialHosts(client.artifact),
  ({ auditLog }) =>
    auditLog.enabled && auditLog.path === ''
      ? ['audit_log.path', 'audit_log.path is required when audit_log.enabled is true']
      : undefined,
  ({ profiling: { stallThresholdMs } }) =>
    stallThresholdMs !== 0 && stallThresholdMs < MIN_STALL_MS
      ? ['profiling.stall_threshold', `profiling.stall_threshold must be 0 or at least ${MIN_STALL_MS}ms`]
      : undefined,
  ({ profiling: { historyMs } }) =>
    historyMs > MAX_PROFILE_HISTORY_MS
      ? ['profiling.history', 'profiling.history must be at most 1h: it is kept in memory']
      : undefined,
  ({ limits }) =>
    limits.httpsHandshakeTimeoutMs < 0
      ? ['limits.https_handshake_timeout', 'https_handshake_timeout must be >= 0']
      : undefined,
  ({ limits }) =>
    limits.httpMaxConnsPerClient < 0
      ? ['limits.http_max_conns_per_client', 'http_max_conns_per_client must be >= 0']
      : undefined,
  ({ limits }) =>
    limits.rpcHandshakeTimeoutMs < 0
      ? ['limits.rpc_handshake_timeout', 'rpc_handshake_timeout must be >= 0']
      : undefined,
  ({ limits: { rpcMaxConnsPerClient: count } }) =>
    count !== 0 && count <= MIN_RPC_CONNECTIONS
      ? [
          'limits.rpc_max_conns_per_client',
          `rpc_max_conns_per_client must be > ${MIN_RPC_CONNECTIONS}; found: ${count}`,
        ]
      : undefined,
  ({ server: { numSchedulers } }, { cpuCount }) =>
    numSchedulers !== undefined && numSchedulers > cpuCount
      ? ['server.num_schedulers', `number of schedulers should be between 0 and ${cpuCount}`]
      : undefined,
  ({ telemetry }) => {
    const bad = telemetry.prefixFilter.find((rule) => !/^[+-]/.test(rule));
    return bad === undefined
      ? undefined
      : ['telemetry.prefix_filter', `telemetry.prefix_filter: "${bad}" must begin with "+" or "-"`];
  },
  statsdProblem,
  dnsProblem,
  otlpProblem,
  ({ tls }) => {
    const unknown = unknownCipher(tls.tlsCipherSuites);
    return unknown === undefined
      ? undefined
      : ['tls.tls_cipher_suites', `tls.tls_cipher_suites: unknown cipher suite "${unknown}"`];
  },
  ({ tls }) =>
    tls.http && (tls.certFile === '' || tls.keyFile === '')
      ? ['tls.cert_file', 'tls.cert_file and tls.key_file are required when tls.http is on']
      : undefined,
  (config) => {
    const consul = consulSettings(config);
    return consul === undefined || consulUrl(consul) !== undefined
      ? undefined
      : ['consul.address', 'consul.address must be an address, or a URL with http, https or unix'];
  },
];

/** @throws CONFIG_INVALID with the message of the first violated rule */
export function validateConfig(config: AgentConfig, options: ValidationOptions): void {
  for (const rule of RULES) {
    const violation = rule(config, options);
    if (violation !== undefined) throw configError({ code: 'CONFIG_INVALID', key: violation[0] }, violation[1]);
  }
}

/** Warnings about settings that are valid but probably unintended. */
export function configWarnings(config: AgentConfig): readonly string[] {
  const { tls, server, devMode } = config;
  const warnings: string[] = [];
  if (!devMode && !(tls.http && tls.rpc))
    warnings.push('WARNING: mTLS is not configured - Nomad is not secure without mTLS!');
  if (server.enabled && server.bootstrapExpect === 1 && !devMode && !isFounder(config)) {
    warnings.push('WARNING: Bootstrap mode enabled! Potentially unsafe operation.');
  }
  if (server.enabled && server.bootstrapExpect > 1 && server.bootstrapExpect % 2 === 0) {
    warnings.push('WARNING: Number of bootstrap servers should ideally be set to an odd number.');
  }
  if (config.client.drainOnShutdown !== null && !config.leaveOnInterrupt && !config.leaveOnTerminate) {
    warnings.push('WARNING: client.drain_on_shutdown needs leave_on_interrupt or leave_on_terminate to take effect.');
  }
  warnings.push(...taskOptionWarnings(config), ...unreadSettingWarnings(config), ...pluginWarnings(config));
  warnings.push(...issuingWarnings(config), ...vaultConnectionWarnings(config), ...vaultIdentityWarnings(config));
  warnings.push(
    ...statsdWarnings(config),
    ...dnsWarnings(config),
    ...otlpWarnings(config),
    ...joinWarnings(config),
    ...unusedTlsWarnings(config),
  );
  const ofKeys = clientKeyWarning(config);
  return ofKeys === undefined ? warnings : [...warnings, ofKeys];
}

/** The first server of `steppe init`: it issues the certificates of the others, and has no region to join. */
const isFounder = ({ tls, server }: AgentConfig): boolean =>
  tls.caKeyFile !== '' &&
  [server.retryJoin, server.startJoin, server.serverJoin.retryJoin, server.serverJoin.startJoin].flat().length === 0;

function relativeDir({ dataDir, pluginDir, client }: AgentConfig): readonly [string, string] | undefined {
  const directories: readonly (readonly [key: string, name: string, path: string])[] = [
    ['data_dir', 'data-dir', dataDir],
    ['plugin_dir', 'plugin-dir', pluginDir],
    ['client.alloc_dir', 'alloc-dir', client.allocDir],
    ['client.alloc_mounts_dir', 'alloc-mounts-dir', client.allocMountsDir],
    ['client.state_dir', 'state-dir', client.stateDir],
  ];
  const relative = directories.find(([, , path]) => path !== '' && !isAbsolute(path));
  return relative && [relative[0], `${relative[1]} must be given as an absolute path: got ${relative[2]}`];
}

/** Checks the gossip encryption key. The error never contains the key. */
function encryptKey(key: string): readonly [string, string] | undefined {
  if (key === '') return undefined;
  const isBase64 = /^(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$/.test(key);
  if (!isBase64) return ['server.encrypt', 'Invalid encryption key: it is not valid base64'];
  const { length } = Buffer.from(key, 'base64');
  if (ENCRYPT_KEY_BYTES.has(length)) return undefined;
  return ['server.encrypt', `Invalid encryption key: key size must be 16, 24 or 32 bytes, got ${length}`];
}

/** Nomad: legacy settings next to the `server_join` block are ambiguous and rejected. */
function joinedTwice(server: AgentConfig['server']): readonly [string, string] | undefined {
  const { serverJoin } = server;
  if (serverJoin.startJoin.length + serverJoin.retryJoin.length === 0) return undefined;
  const older = (['start_join', 'retry_join'] as const).find(
    (key) => server[key === 'start_join' ? 'startJoin' : 'retryJoin'].length > 0,
  );
  return (
    older && [
      `server.${older}`,
      `server_join and ${older} cannot both be defined; prefer setting the server_join block`,
    ]
  );
}

function hostNetworkRange(networks: AgentConfig['client']['hostNetwork']): readonly [string, string] | undefined {
  for (const { name, cidr } of networks) {
    const bad = cidr === '' ? undefined : cidr.split(',').find((range) => !isAddressRange(range.trim()));
    if (bad !== undefined) return ['client.host_network', `host_network "${name}": invalid cidr "${bad.trim()}"`];
  }
  return undefined;
}

function coreList(key: string, text: string): readonly [string, string] | undefined {
  if (parseCores(text) !== undefined) return undefined;
  return [`client.${key}`, `${key} must be a list of processor cores such as "0-3,7", got "${text}"`];
}

function isolationPaths(artifact: AgentConfig['client']['artifact']): readonly [string, string] | undefined {
  const bad = artifactSettings(artifact).filesystemIsolationExtraPaths.find((text) => !/^[fd]:[rwxc]+:\/./.test(text));
  return bad === undefined
    ? undefined
    : [
        'client.artifact.filesystem_isolation_extra_paths',
        `filesystem_isolation_extra_paths must have paths such as "d:rw:/srv/cache", got "${bad}"`,
      ];
}

const CREDENTIAL_HOST = /^(?:(?:https?|ssh):\/\/)?((?:(?:\*\.)?\w[\w.-]*|\[[\da-f:]+\])(?::\d+)?)$/i;

function credentialHosts(artifact: AgentConfig['client']['artifact']): readonly [string, string] | undefined {
  const bad = artifactSettings(artifact).credentialHosts?.find(
    (text) => text !== '*' && !URL.canParse(`https://${CREDENTIAL_HOST.exec(text)?.[1] ?? ''}`),
  );
  if (bad === undefined) return undefined;
  return [
    'client.artifact.credential_hosts',
    `credential_hosts must have hosts such as "example.com", "*.example.com" or "http://example.com:9000", got "${bad}"`,
  ];
}

function bridge({
  bridgeNetworkName,
  bridgeNetworkSubnet,
}: AgentConfig['client']): readonly [string, string] | undefined {
  if (!/^[A-Za-z0-9_-]{0,13}$/.test(bridgeNetworkName)) {
    return [
      'client.bridge_network_name',
      `bridge_network_name must have at most 13 letters, digits, "-" or "_", got "${bridgeNetworkName}"`,
    ];
  }
  const [address = '', bits] = bridgeNetworkSubnet.split('/');
  // The subnet is split in two, and each half needs addresses for a gateway and a group.
  const isValid = isIP(address) === 4 && isAddressRange(bridgeNetworkSubnet) && Number(bits) <= 28;
  return bridgeNetworkSubnet === '' || isValid
    ? undefined
    : [
        'client.bridge_network_subnet',
        `bridge_network_subnet must be an IPv4 range with at most 28 bits, got "${bridgeNetworkSubnet}"`,
      ];
}

/** Whether a string is a CIDR block such as `10.0.0.0/8`. */
function isAddressRange(text: string): boolean {
  const [, address = '', bits] = /^([^/]+)\/(\d{1,3})$/.exec(text) ?? [];
  const family = isIP(address);
  return family !== 0 && Number(bits) <= (family === 4 ? 32 : 128);
}

function nodePool(pool: string): readonly [string, string] | undefined {
  if (pool === 'all')
    return ['client.node_pool', 'Invalid node pool: node is not allowed to register in node pool "all"'];
  if (/^[a-zA-Z0-9-_]{1,128}$/.test(pool)) return undefined;
  return ['client.node_pool', `Invalid node pool: invalid name "${pool}", must match regex /^[a-zA-Z0-9-_]{1,128}$/`];
}

function portRange(min: number, max: number): readonly [string, string] | undefined {
  if (min <= max) return undefined;
  return ['client.min_dynamic_port', `Invalid dynamic port range: min_dynamic_port=${min} and max_dynamic_port=${max}`];
}
