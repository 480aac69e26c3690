import type { ApiClient, RequestOptions } from '@steppe/api';
import { reportIn } from '@steppe/api';
import type { DiskSpace } from '@steppe/config/internal';
import type { ClockOffset } from '@steppe/runtime/internal';
import { offsetOfReply } from '@steppe/runtime/internal';
import { jsonField } from '../../shared/json-field.js';
import type { Fact } from './fact.js';
import type { Expiring } from './tls-files.js';
import { itemsAt, numberAt, textAt, valueAt } from './untrusted-json.js';

/** What one agent says about itself. */
export interface AgentFacts {
  /** Such as `server alder.global`. */
  readonly subject: string;
  /** Selects it in `steppe monitor`; empty for the agent at the address. */
  readonly flag: string;
  readonly settings: Fact<AgentSettings>;
  readonly diagnostics: Fact<Diagnostics>;
  /** Only for a node that has Vault enabled. */
  readonly hasReachedVault?: Fact<boolean>;
}

export interface AgentSettings {
  /** Both are empty without that role. */
  readonly memberName: string;
  readonly nodeId: string;
  readonly region: string;
  readonly isDev: boolean;
  readonly hasDataDir: boolean;
  readonly hasAcl: boolean;
  readonly hasHttpTls: boolean;
  readonly hasRpcTls: boolean;
  readonly isGossipEncrypted: boolean;
  readonly hasVault: boolean;
  /** Empty if the agent does not report them. */
  readonly certificates: readonly Expiring[];
  /** `undefined` if the agent does not report it. */
  readonly state: StateSettings | undefined;
}

interface StateSettings {
  readonly isEncrypted: boolean;
  /** Durations, such as `1h0m0s`. */
  readonly backupInterval: string;
  readonly backupAge: string;
  readonly hasBackup: boolean;
  readonly backupError: string;
}

export interface Diagnostics {
  readonly checks: readonly CheckResult[];
  readonly disks: readonly DiskSpace[];
  /** From this machine's clock. */
  readonly clock: ClockOffset;
}

/** A health check that has failed, or warns. */
export interface CheckResult {
  /** Empty in `/v1/agent/health`, which has one result for each role. */
  readonly name: string;
  readonly isFailed: boolean;
  readonly message: string;
}

export type AgentTarget = { readonly server_id?: string; readonly node_id?: string };

/** Needs no token, and describes only the agent at the address. */
export async function readHealth(client: ApiClient, options: RequestOptions): Promise<readonly CheckResult[]> {
  const report = await client.get('/v1/agent/health', { stale: true }, options).catch(reportIn);
  const roles = ['server', 'client'].flatMap((role) => jsonField(report, role) ?? []);
  if (roles.length === 0) throw new Error('the response is not the health report of an agent');
  return roles
    .map((role) => ({ name: '', isFailed: jsonField(role, 'ok') !== true, message: textAt(role, 'message') }))
    .filter(isProblem);
}

export async function readSettings(
  client: ApiClient,
  target: AgentTarget,
  options: RequestOptions,
): Promise<AgentSettings> {
  const self = await client.get('/v1/agent/self', target, options);
  const [memberName, nodeId] = [textAt(self, 'member.Name'), textAt(self, 'stats.client.node_id')];
  // Nomad ignores the target, and a node must not pass for a server.
  if ((target.server_id ?? memberName) !== memberName || (target.node_id ?? nodeId) !== nodeId) {
    throw new Error('another agent answered instead');
  }
  const state = valueAt(self, 'stats.state');
  return {
    memberName: target.node_id === undefined ? memberName : '',
    nodeId,
    region: textAt(self, 'config.Region'),
    isDev: valueAt(self, 'config.DevMode') === true,
    hasDataDir: textAt(self, 'config.DataDir') !== '',
    hasAcl: valueAt(self, 'config.ACL.Enabled') === true,
    hasHttpTls: valueAt(self, 'config.TLSConfig.EnableHTTP') === true,
    hasRpcTls: valueAt(self, 'config.TLSConfig.EnableRPC') === true,
    isGossipEncrypted: textAt(self, 'stats.serf.encrypted') === 'true',
    hasVault: itemsAt(self, 'config.Vaults').some(
      (vault) => textAt(vault, 'Name') === 'default' && valueAt(vault, 'Enabled') === true,
    ),
    certificates: certificatesOf(valueAt(self, 'stats.tls')),
    state: state === undefined ? undefined : stateOf(state),
  };
}

export async function readDiagnostics(
  client: ApiClient,
  target: AgentTarget,
  options: RequestOptions,
): Promise<Diagnostics> {
  const sentMs = Date.now();
  const reply = await client.get('/v1/agent/diagnostics', target, options);
  const clock = offsetOfReply(Date.parse(textAt(reply, 'Time')), sentMs, Date.now());
  if (clock === undefined) throw new Error('the response has no valid time');
  return {
    clock,
    checks: itemsAt(reply, 'Checks')
      .map((check) => ({
        name: textAt(check, 'Name'),
        isFailed: jsonField(check, 'OK') !== true,
        message: textAt(check, 'Message'),
      }))
      .filter(isProblem),
    disks: itemsAt(reply, 'Disks').map((disk) => ({
      path: textAt(disk, 'Path'),
      sizeBytes: numberAt(disk, 'SizeBytes'),
      availableBytes: numberAt(disk, 'AvailableBytes'),
      inodes: numberAt(disk, 'Inodes'),
      freeInodes: numberAt(disk, 'FreeInodes'),
    })),
  };
}

const isProblem = ({ isFailed, message }: CheckResult): boolean => isFailed || message !== 'ok';

function certificatesOf(tls: unknown): readonly Expiring[] {
  const read = (kind: Expiring['kind'], prefix: string): Expiring => ({
    kind,
    file: textAt(tls, `${prefix}_file`),
    expiresMs: Date.parse(textAt(tls, `${prefix}_expires`)),
    renewsItself: kind === 'certificate' && textAt(tls, 'auto_renew') === 'true',
  });
  return [read('certificate', 'cert'), read('CA', 'ca')].filter(({ expiresMs }) => !Number.isNaN(expiresMs));
}

const stateOf = (state: unknown): StateSettings => ({
  isEncrypted: textAt(state, 'encrypted') === 'true',
  backupInterval: textAt(state, 'backup_interval'),
  backupAge: textAt(state, 'backup_age'),
  hasBackup: textAt(state, 'backup_exists') === 'true',
  backupError: textAt(state, 'backup_error'),
});
