import type { Clock, Logger, Metrics, Random } from '@steppe/runtime';
import { decodeBase64, Secret } from '@steppe/values';
import { checkOptions } from '@steppe/values/internal';
import { gossipError } from '../errors.js';
import { KEY_BYTES, KeyringFile, noKeyStorage } from '../keyring/key-storage.js';
import type { KeyGuard, LocalKeyring } from '../keyring/local-keyring.js';
import { openLocalKeyring } from '../keyring/open-local-keyring.js';
import { MAX_NAME_BYTES } from '../memberlist/node-states.js';
import { LAN_TIMING, type MemberlistTiming } from '../memberlist/options.js';
import { SERF_TIMING, type SerfTiming } from '../serf/options.js';
import type { MemberGuard } from '../serf/serf-delegate.js';
import type { Resolver } from './resolver.js';

export type Tags = Readonly<Record<string, string>>;

/** The options of a member, for `createMember` and for `gossipModule`. */
export interface GossipPoolOptions {
  /** Unique in the pool. Default: the host name with a random suffix. */
  readonly name?: string;
  /** IP address to bind. Default: `127.0.0.1`, which other machines cannot reach. */
  readonly host?: string;
  /** For UDP and TCP. Default: a free port. */
  readonly port?: number;
  /** IP address that other members should use. Default: `host`, so it is required with `0.0.0.0`. */
  readonly advertiseHost?: string;
  /** Members to join, each as `host` or `host:port`. Default: none, which starts a new pool. */
  readonly join?: readonly string[];
  /** How long to retry while no member of `join` answers; may be `Infinity`. Default: 0, a single attempt. */
  readonly waitForSeedMs?: number;
  /**
   * Whether to keep joining seeds that are not members, which heals the pool after their restart. `true` joins whoever
   * answers at their addresses, even another pool. Default: only a seed that returns under its name.
   */
  readonly rejoinSeeds?: boolean;
  /** Whether to skip the events from before this member started or first joined. Default: true. */
  readonly ignoreOldEvents?: boolean;
  /** Whether the member leaves when its lifecycle stops. Otherwise, the pool sees a failure. Default: true. */
  readonly leaveOnStop?: boolean;
  /** Cancels the start, which rejects with the signal's reason. Has no effect afterwards. */
  readonly signal?: AbortSignal;
  /**
   * Gets the exceptions of listeners, GOSSIP_NAME_TAKEN outside of a join, and GOSSIP_EVENTS_LOST for losses that have
   * no listener. Default: a process warning.
   */
  readonly onError?: (error: unknown) => void;
  /** The key of the pool: 16, 24 or 32 bytes in base64. Only a member on loopback needs none. */
  readonly encryptKey?: string | Secret;
  /** Allows another `host` without a key, so that anyone who can reach the port can join. Default: false. */
  readonly insecure?: boolean;
  /** At most 512 bytes encoded. A function is called at the start. */
  readonly tags?: Tags | (() => Tags);
  /** Changes to `LAN_TIMING`, and to serf's own timers and limits. */
  readonly timing?: Partial<MemberlistTiming & SerfTiming>;
  /** Can refuse members. Default: accepts all. */
  readonly memberGuard?: MemberGuard;
  /** Can refuse a change of the keys, and the removal of one that another member asks for. */
  readonly keyGuard?: KeyGuard;
  /** Stores the keys across restarts. Its keys win over `encryptKey`. */
  readonly keyringFile?: string | undefined;
  /** Stores the known members across restarts, and the member joins them at its start. */
  readonly snapshotFile?: string;
  /** Rejoins the pool of the snapshot even after a deliberate departure. Default: false. */
  readonly rejoinAfterLeave?: boolean;
  /** While this returns a reason, the member exchanges its state with nobody, and so cannot join a pool. */
  readonly isolation?: () => string | undefined;
  /** The reason for which the member has nothing to do with others, and ignores all that it receives. */
  readonly closure?: string | undefined;
  /** Default: the system's. */
  readonly resolver?: Resolver;
  /** Default: real time. */
  readonly clock?: Clock;
  /** Default: the system's. */
  readonly random?: Random;
  /** Default: silent. */
  readonly logger?: Logger;
  /** Default: none. */
  readonly metrics?: Metrics;
}

const OPTION_KINDS = {
  name: 'string',
  host: 'string',
  port: 'number',
  advertiseHost: 'string',
  join: 'array',
  waitForSeedMs: 'number',
  rejoinSeeds: 'boolean',
  ignoreOldEvents: 'boolean',
  leaveOnStop: 'boolean',
  signal: 'object',
  onError: 'function',
  encryptKey: ['string', 'object'],
  insecure: 'boolean',
  tags: ['object', 'function'],
  timing: 'object',
  memberGuard: 'function',
  keyGuard: 'function',
  keyringFile: 'string',
  snapshotFile: 'string',
  rejoinAfterLeave: 'boolean',
  isolation: 'function',
  closure: 'string',
  resolver: 'function',
  clock: 'object',
  random: 'object',
  logger: 'object',
  metrics: 'object',
} as const;

export const DEFAULT_HOST = '127.0.0.1';

/** @throws RangeError or TypeError */
export function checkPoolOptions(options: GossipPoolOptions): void {
  checkOptions('createMember', options, OPTION_KINDS);
  const unknown = Object.keys(options.timing ?? {}).find((key) => !(key in LAN_TIMING || key in SERF_TIMING));
  if (unknown !== undefined) throw new TypeError(`createMember: timing has no setting ${unknown}`);
  const { name, host = DEFAULT_HOST, advertiseHost, waitForSeedMs = 0 } = options;
  if (name !== undefined && (name === '' || Buffer.byteLength(name) > MAX_NAME_BYTES))
    throw new RangeError(`name must have 1 to ${MAX_NAME_BYTES} bytes`);
  if (!(waitForSeedMs >= 0)) throw new RangeError(`waitForSeedMs must be at least 0, got ${waitForSeedMs}`);
  if (advertiseHost === undefined && ['0.0.0.0', '::'].includes(host))
    throw new RangeError(`host ${host} needs advertiseHost`);
}

/**
 * @returns `undefined` if encryption is off
 * @throws KEYRING_KEY_INVALID, KEYRING_FILE_INVALID; RangeError if the member needs a key
 */
export function openKeyring(options: GossipPoolOptions, logger: Logger): LocalKeyring | undefined {
  const { host = DEFAULT_HOST, encryptKey, keyringFile: file, keyGuard, insecure } = options;
  const key = (typeof encryptKey === 'string' ? encryptKey : encryptKey?.reveal())?.trim();
  if (key !== undefined && !KEY_BYTES.has(decodeBase64(key)?.length ?? 0))
    throw gossipError({ code: 'KEYRING_KEY_INVALID' }, 'encryptKey must be 16, 24 or 32 bytes in base64');
  const storage = file === undefined ? noKeyStorage : new KeyringFile(file);
  const keyring = openLocalKeyring(key === undefined ? undefined : new Secret(key), storage, keyGuard);
  if (keyring === undefined && insecure !== true && host !== '::1' && !host.startsWith('127.'))
    throw new RangeError(`host ${host} needs encryptKey, or insecure: true to let anyone join`);
  if (key !== undefined && keyring?.primary.equals(Buffer.from(key, 'base64')) !== true) {
    logger.warn('WARNING: keyring exists but -encrypt given, using keyring', {
      file,
      fix: 'after a key rotation, put the new key into the configuration; otherwise delete the file to use the configured key',
    });
  }
  return keyring;
}
