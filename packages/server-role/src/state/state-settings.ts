import { serverDir } from '@steppe/agent-core/internal';
import type { AgentConfig } from '@steppe/config';
import type { StateOptions } from '@steppe/state';
import { decodeAsciiText, Secret, SteppeError } from '@steppe/values';
import { fileProblem } from '@steppe/values/internal';
import { readFileSync } from 'node:fs';
import { localDatabase } from './local-database.js';

/** Characters; enough for a random key in base64 or hexadecimal. */
const MIN_SECRET_LENGTH = 32;
/** Servers that lag behind report it within this time. */
const MIN_HISTORY_MS = 10_000;

/**
 * Selects the storage of a server's region state: the one in `server.state`, or else its data directory, or else
 * memory.
 * @param storage - overrides this selection
 * @throws STATE_SETTINGS_INVALID naming the setting
 */
export function stateSettings(config: AgentConfig, storage: StateOptions = storageOf(config)): StateOptions {
  const { secretFile } = config.server.state;
  return {
    ...storage,
    logCommits: config.server.eventBufferSize,
    ...(secretFile === '' ? {} : { secret: readSecret(secretFile) }),
  };
}

/** @throws STATE_SETTINGS_INVALID */
function readSecret(path: string): Secret {
  const text = readSettingFile('server.state.secret_file', path).trim();
  if (text.length >= MIN_SECRET_LENGTH) return new Secret(text);
  throw invalid('server.state.secret_file', `${path} must have at least ${MIN_SECRET_LENGTH} characters`);
}

function storageOf(config: AgentConfig): StateOptions {
  const { state } = config.server;
  const directory = serverDir(config);
  switch (state.engine) {
    case 'etcd':
      return etcdSettings(config);
    case 'memory':
      return { engine: 'memory' };
    case 'lmdb':
      if (directory === undefined)
        throw invalid('server.state.engine', 'lmdb requires a data_dir, which -dev does not use');
      return localDatabase(config, directory);
    default:
      return directory === undefined ? { engine: 'memory' } : localDatabase(config, directory);
  }
}

function etcdSettings({ region, server }: AgentConfig): StateOptions {
  const { addresses, prefix, user, password, caFile, certFile, keyFile } = server.state.etcd;
  const { leaseTtlMs, compactAfterMs, quotaBytes } = server.state.etcd;
  if (addresses.length === 0) throw invalid('server.state.etcd.addresses', 'at least one etcd address is required');
  for (const address of addresses) {
    if (!/^(?:\[[0-9A-Fa-f:.]+\]|[^\s/:[\]]+):\d{1,5}$/.test(address)) {
      throw invalid(
        'server.state.etcd.addresses',
        `must be host:port, IPv6 in brackets, without a scheme; got "${address}"`,
      );
    }
  }
  if ((certFile === '') !== (keyFile === '')) {
    throw invalid('server.state.etcd.cert_file', 'cert_file and key_file must be set together');
  }
  if (leaseTtlMs < 1_000) throw invalid('server.state.etcd.lease_ttl', `must be at least 1s, got ${leaseTtlMs}ms`);
  if (compactAfterMs !== 0 && compactAfterMs < MIN_HISTORY_MS) {
    throw invalid('server.state.etcd.compact_after', `must be 0 or at least 10s, got ${compactAfterMs}ms`);
  }
  const readTls = () => ({
    ...(caFile === '' ? {} : { ca: readSettingFile('server.state.etcd.ca_file', caFile) }),
    ...(certFile === ''
      ? {}
      : {
          certificate: readSettingFile('server.state.etcd.cert_file', certFile),
          key: new Secret(readSettingFile('server.state.etcd.key_file', keyFile)),
        }),
  });
  let tls = readTls();
  return {
    engine: 'etcd',
    addresses,
    prefix: `${prefix.replace(/(?<!\/)\/+$/, '')}/${region}`,
    leaseSeconds: Math.ceil(leaseTtlMs / 1_000),
    space: { historyMs: compactAfterMs, quotaBytes },
    ...(Object.keys(tls).length === 0 ? {} : { tls: () => (tls = readable(readTls) ?? tls) }),
    ...(user === '' ? {} : { user: { name: user, password } }),
  };
}

/** Returns `undefined` if a file is unreadable, because files can be missing briefly while they are renewed. */
function readable<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

function readSettingFile(setting: string, path: string): string {
  try {
    return decodeAsciiText(readFileSync(path));
  } catch (error) {
    throw invalid(setting, `cannot read ${path}: ${fileProblem(path, error)}`, error);
  }
}

const invalid = (setting: string, problem: string, cause?: unknown): Error =>
  new SteppeError({ code: 'STATE_SETTINGS_INVALID' }, `${setting}: ${problem}`, { cause });
