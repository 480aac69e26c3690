import type { ApiClient, RequestOptions } from '@steppe/api';
import { reportIn } from '@steppe/api/internal';
import type { DiskSpace } from '@steppe/config/internal';
import { decodeValue, lenient } from '@steppe/domain/decoding/internal';
import { offsetOfReply, type ClockOffset } from '@steppe/runtime/internal';
import * as v from 'valibot';
import type { Subject } from '../subject.js';
import type { Fact } from './fact.js';
import type { TaskPort } from './task-ports.js';
import type { Expiring } from './tls-files.js';
import { untrusted } from './untrusted-json.js';

/** What one agent says about itself. */
export interface AgentFacts {
  readonly subject: Subject;
  readonly settings: Fact<AgentSettings>;
  readonly diagnostics: Fact<Diagnostics>;
  /** Only a node has attributes. */
  readonly attributes?: Fact<NodeAttributes>;
  /** Only a node has isolation gaps. The value is `undefined` if its version does not report them. */
  readonly isolation?: Fact<readonly ReportedGap[] | undefined>;
  /** The ports of tasks are read only for a node with a public address. */
  readonly taskPorts?: Fact<readonly TaskPort[]>;
}

/** A protection that a node lacks. A newer agent may have codes that this program does not know. */
export interface ReportedGap {
  readonly code: string;
  readonly detail: string;
}

export type NodeAttributes = Readonly<Record<string, string>>;

export interface AgentSettings {
  /** The member name is empty unless the agent is a server, and the node ID is empty unless it is a client. */
  readonly memberName: string;
  readonly nodeId: string;
  readonly region: string;
  readonly isDev: boolean;
  readonly hasDataDir: boolean;
  readonly hasAcl: boolean;
  readonly hasDebug: boolean;
  readonly hasHttpTls: boolean;
  readonly hasRpcTls: boolean;
  readonly isGossipOpen: boolean;
  readonly hasVault: boolean;
  /** The list is empty if the agent does not report its certificates. */
  readonly certificates: readonly Expiring[];
  /** The settings are `undefined` if the agent does not report them. */
  readonly state: StateSettings | undefined;
  /** The names of the extensions. Those from packages have the form `NAME@VERSION`. */
  readonly extensions: readonly string[];
  /** Stored data without an extension on this server, such as `table quotas`. */
  readonly orphaned: readonly string[];
  /** The public addresses of its machine. */
  readonly publicAddresses: readonly string[];
  /** The public addresses at which it listens on a port that it could close, and has not. */
  readonly openAddresses: readonly string[];
}

interface StateSettings {
  readonly isEncrypted: boolean;
  /** The interval and the age are Go durations, such as `1h0m0s`. */
  readonly backupInterval: string;
  readonly backupAge: string;
  readonly hasBackup: boolean;
  readonly backupError: string;
}

export interface Diagnostics {
  readonly checks: readonly CheckResult[];
  readonly disks: readonly DiskSpace[];
  /** The offset of the agent's clock from this machine's. */
  readonly clock: ClockOffset;
}

/** A health check that has failed, or warns. */
export interface CheckResult {
  /** The name is empty for results of `/v1/agent/health`, which has one for each role. */
  readonly name: string;
  readonly isFailed: boolean;
  readonly message: string;
  /** Read it with `hasCode`. */
  readonly code?: string | undefined;
}

export type AgentTarget = { readonly server_id?: string; readonly node_id?: string };

const { flag, object } = lenient;
const { list, number, text } = untrusted;

const ROLE_HEALTH = v.nullish(object({ ok: flag, message: text, code: v.optional(v.string()) }));
const HEALTH = object({ server: ROLE_HEALTH, client: ROLE_HEALTH });

const TLS_STATS = object({ cert_file: text, cert_expires: text, ca_file: text, ca_expires: text, auto_renew: text });
const STATE_STATS = object({
  encrypted: text,
  backup_interval: text,
  backup_age: text,
  backup_exists: text,
  backup_error: text,
});
const SELF = object({
  member: object({ Name: text }),
  config: object({
    Region: text,
    DevMode: flag,
    EnableDebug: flag,
    DataDir: text,
    ACL: object({ Enabled: flag }),
    TLSConfig: object({ EnableHTTP: flag, EnableRPC: flag }),
    Vaults: list(object({ Name: text, Enabled: flag })),
  }),
  extensions: list(object({ Name: text, Version: text })),
  stats: object({
    orphaned: object({ tables: text, cursors: text, rules: text }),
    client: object({ node_id: text }),
    serf: object({ encrypted: text, closed: text }),
    'steppe.exposure': object({ public_addresses: text, open_addresses: text }),
    tls: TLS_STATS,
    state: v.optional(STATE_STATS),
  }),
});

const DIAGNOSTICS = object({
  Time: text,
  Checks: list(object({ Name: text, OK: flag, Message: text, Code: v.optional(v.string()) })),
  Disks: list(object({ Path: text, SizeBytes: number, AvailableBytes: number, Inodes: number, FreeInodes: number })),
});

const ISOLATION = object({ IsolationGaps: v.optional(list(object({ Code: text, Detail: text }))) });

/** Reads the health of the agent at the address, which needs no token. */
export async function readHealth(client: ApiClient, options: RequestOptions): Promise<readonly CheckResult[]> {
  const report = await client.get('/v1/agent/health', { stale: true }, options).catch(reportIn);
  const roles = Object.values(decodeValue(HEALTH, report)).flatMap((role) => role ?? []);
  if (roles.length === 0) throw new Error('the response is not the health report of an agent');
  return roles
    .map((role) => ({ name: '', isFailed: !role.ok, message: role.message, code: role.code }))
    .filter(isProblem);
}

export async function readSettings(
  client: ApiClient,
  target: AgentTarget,
  options: RequestOptions,
): Promise<AgentSettings> {
  const { member, config, stats, extensions } = decodeValue(SELF, await client.get('/v1/agent/self', target, options));
  const [memberName, nodeId] = [member.Name, stats.client.node_id];
  // Nomad ignores the target, and a node must not pass for a server.
  if ((target.server_id ?? memberName) !== memberName || (target.node_id ?? nodeId) !== nodeId) {
    throw new Error('another agent answered instead');
  }
  return {
    memberName: target.node_id === undefined ? memberName : '',
    nodeId,
    region: config.Region,
    isDev: config.DevMode,
    hasDataDir: config.DataDir !== '',
    hasAcl: config.ACL.Enabled,
    hasDebug: config.EnableDebug,
    hasHttpTls: config.TLSConfig.EnableHTTP,
    hasRpcTls: config.TLSConfig.EnableRPC,
    isGossipOpen: stats.serf.encrypted !== 'true' && stats.serf.closed !== 'true',
    hasVault: config.Vaults.some((vault) => vault.Name === 'default' && vault.Enabled),
    certificates: certificatesOf(stats.tls),
    state: stats.state && stateOf(stats.state),
    extensions: extensions.map(({ Name, Version }) => (Version === '' ? Name : `${Name}@${Version}`)),
    orphaned: [
      ...labelled('table', stats.orphaned.tables),
      ...labelled('cursor of subscriber', stats.orphaned.cursors),
      ...labelled('rule', stats.orphaned.rules),
    ],
    publicAddresses: itemsOf(stats['steppe.exposure'].public_addresses),
    openAddresses: itemsOf(stats['steppe.exposure'].open_addresses),
  };
}

export async function readDiagnostics(
  client: ApiClient,
  target: AgentTarget,
  options: RequestOptions,
): Promise<Diagnostics> {
  const sentMs = Date.now();
  const reply = decodeValue(DIAGNOSTICS, await client.get('/v1/agent/diagnostics', target, options));
  const clock = offsetOfReply(Date.parse(reply.Time), sentMs, Date.now());
  if (clock === undefined) throw new Error('the response has no valid time');
  return {
    clock,
    checks: reply.Checks.map((check) => ({
      name: check.Name,
      isFailed: !check.OK,
      message: check.Message,
      code: check.Code,
    })).filter(isProblem),
    disks: reply.Disks.map((disk) => ({
      path: disk.Path,
      sizeBytes: disk.SizeBytes,
      availableBytes: disk.AvailableBytes,
      inodes: disk.Inodes,
      freeInodes: disk.FreeInodes,
    })),
  };
}

/** The isolation gaps need a request of their own, because finding them takes too long for a comparison of clocks. */
export async function readIsolation(
  client: ApiClient,
  target: AgentTarget,
  options: RequestOptions,
): Promise<readonly ReportedGap[] | undefined> {
  const reply = await client.get('/v1/agent/diagnostics', { ...target, isolation: true }, options);
  return decodeValue(ISOLATION, reply).IsolationGaps?.map(({ Code, Detail }) => ({ code: Code, detail: Detail }));
}

const itemsOf = (items: string): readonly string[] => (items === '' ? [] : items.split(','));

const labelled = (label: string, names: string): readonly string[] => itemsOf(names).map((name) => `${label} ${name}`);

const isProblem = ({ isFailed, message }: CheckResult): boolean => isFailed || message !== 'ok';

function certificatesOf(tls: v.InferOutput<typeof TLS_STATS>): readonly Expiring[] {
  const read = (kind: Expiring['kind'], prefix: 'cert' | 'ca'): Expiring => ({
    kind,
    file: tls[`${prefix}_file`],
    expiresMs: Date.parse(tls[`${prefix}_expires`]),
    renewsItself: kind === 'certificate' && tls.auto_renew === 'true',
  });
  return [read('certificate', 'cert'), read('CA', 'ca')].filter(({ expiresMs }) => !Number.isNaN(expiresMs));
}

const stateOf = (state: v.InferOutput<typeof STATE_STATS>): StateSettings => ({
  isEncrypted: state.encrypted === 'true',
  backupInterval: state.backup_interval,
  backupAge: state.backup_age,
  hasBackup: state.backup_exists === 'true',
  backupError: state.backup_error,
});
