import {
  noMetrics,
  silentLogger,
  SystemClock,
  SystemRandom,
  type Clock,
  type Logger,
  type Metrics,
  type Random,
} from '@steppe/runtime';
import { decodeBase64, type Secret } from '@steppe/values';
import { checkOptions } from '@steppe/values/internal';
import { hostname } from 'node:os';
import { gossipError } from './errors.js';
import { LocalKeyring } from './keyring/local-keyring.js';
import { createNodeLister } from './memberlist/node-lister.js';
import { LAN_TIMING, wireOptions, type MemberlistTiming } from './memberlist/options.js';
import { StreamPort } from './memberlist/stream-port.js';
import { MemberErrors } from './membership/member-errors.js';
import { PoolMemberImpl, type PoolMember } from './membership/pool-member.js';
import { SeedKeeper } from './membership/seed-keeper.js';
import { waitForSeed } from './membership/wait-for-seed.js';
import { Serf } from './serf/serf.js';
import { NetTransport } from './transport/net-transport.js';
import { StreamCodec } from './wire/stream-codec.js';

export interface CreateMemberOptions {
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
  /** Whether to skip the events from before this member started or first joined. Default: false, up to 512 are replayed. */
  readonly ignoreOldEvents?: boolean;
  /** Cancels the start, which rejects with the signal's reason. Has no effect afterwards. */
  readonly signal?: AbortSignal;
  /** Gets the exceptions of listeners, and GOSSIP_NAME_TAKEN outside of a join. Default: a process warning. */
  readonly onError?: (error: unknown) => void;
  /** The key of the pool: 16, 24 or 32 bytes in base64. Only a member on loopback needs none. */
  readonly encryptKey?: string | Secret;
  /** Allows another `host` without a key, so that anyone who can reach the port can join. Default: false. */
  readonly insecure?: boolean;
  /** At most 512 bytes encoded. */
  readonly tags?: Readonly<Record<string, string>>;
  /** Changes to {@link LAN_TIMING}. */
  readonly timing?: Partial<MemberlistTiming>;
  /** Default: real time. */
  readonly clock?: Clock;
  /** Default: the system's. */
  readonly random?: Random;
  /** Default: silent. */
  readonly logger?: Logger;
  /** Default: none. */
  readonly metrics?: Metrics;
}

const MAX_NAME_BYTES = 128;
const OPTION_KINDS = {
  name: 'string',
  host: 'string',
  port: 'number',
  advertiseHost: 'string',
  join: 'array',
  waitForSeedMs: 'number',
  rejoinSeeds: 'boolean',
  ignoreOldEvents: 'boolean',
  signal: 'object',
  onError: 'function',
  encryptKey: ['string', 'object'],
  insecure: 'boolean',
  tags: 'object',
  timing: 'object',
  clock: 'object',
  random: 'object',
  logger: 'object',
  metrics: 'object',
} as const;

/**
 * Starts a member on real sockets and joins its pool. It keeps the process alive until it leaves or stops.
 * @throws GOSSIP_LISTEN_FAILED, GOSSIP_JOIN_FAILED, GOSSIP_NAME_TAKEN, GOSSIP_TAGS_TOO_LARGE, KEYRING_KEY_INVALID;
 * RangeError or TypeError for other invalid options. Nothing stays open then.
 */
export async function createMember(options: CreateMemberOptions = {}): Promise<PoolMember> {
  checkOptions('createMember', options, OPTION_KINDS);
  const {
    clock = new SystemClock(),
    random = new SystemRandom(),
    logger = silentLogger,
    metrics = noMetrics,
  } = options;
  const { name = randomName(random), host = '127.0.0.1', port = 0, advertiseHost, tags = {}, join = [] } = options;
  const { waitForSeedMs = 0, rejoinSeeds, ignoreOldEvents = false, signal } = options;
  checkValues(name, tags);
  if (!(waitForSeedMs >= 0)) throw new RangeError(`waitForSeedMs must be at least 0, got ${waitForSeedMs}`);
  signal?.throwIfAborted();
  if (advertiseHost === undefined && ['0.0.0.0', '::'].includes(host))
    throw new RangeError(`host ${host} needs advertiseHost`);
  if (options.encryptKey === undefined && options.insecure !== true && host !== '::1' && !host.startsWith('127.'))
    throw new RangeError(`host ${host} needs encryptKey, or insecure: true to let anyone join`);
  const deps = { clock, random, logger, metrics };
  const timing = { ...LAN_TIMING, ...options.timing };
  const errors = new MemberErrors(options.onError);
  const memberlist = {
    ...timing,
    name,
    ...(advertiseHost === undefined ? {} : { advertise: { host: advertiseHost } }),
  };
  const transport = new NetTransport({ host, port, streamIdleMs: timing.tcpTimeoutMs }, deps);
  const keyring = options.encryptKey === undefined ? undefined : createKeyring(options.encryptKey);
  const serf = new Serf(
    { memberlist, tags, ignoreOldEvents },
    { ...deps, onError: (error) => errors.report(error), transport, ...(keyring && { keyring }) },
  );
  await serf.start();
  const streams = new StreamPort(timing, {
    ...deps,
    transport,
    codec: new StreamCodec(wireOptions({}, keyring)),
  });
  void serf.stopped.then(() => streams.stop());
  const listNodes = rejoinSeeds === true ? undefined : createNodeLister(streams);
  const seeds = rejoinSeeds === false ? undefined : new SeedKeeper(serf, timing, { ...deps, listNodes });
  const member = new PoolMemberImpl(serf, { clock, errors, seeds });
  try {
    if (join.length > 0) await waitForSeed(member, join, { ...deps, waitMs: waitForSeedMs, signal });
    signal?.throwIfAborted();
  } catch (error) {
    await member.stop();
    throw error;
  }
  return member;
}

function checkValues(name: string, tags: Readonly<Record<string, unknown>>): void {
  if (name === '' || Buffer.byteLength(name) > MAX_NAME_BYTES) {
    throw new RangeError(`name must have 1 to ${MAX_NAME_BYTES} bytes`);
  }
  const [key] = Object.entries(tags).find(([, value]) => typeof value !== 'string') ?? [];
  if (key !== undefined) throw new TypeError(`the tag ${key} must be a string`);
}

const randomName = (random: Random): string =>
  `${hostname().slice(0, 64)}-${Math.floor(random.next() * 2 ** 40).toString(36)}`;

function createKeyring(key: string | Secret): LocalKeyring {
  const bytes = decodeBase64((typeof key === 'string' ? key : key.reveal()).trim());
  if (bytes !== undefined && [16, 24, 32].includes(bytes.length)) return new LocalKeyring([bytes]);
  throw gossipError({ code: 'KEYRING_KEY_INVALID' }, 'encryptKey must be 16, 24 or 32 bytes in base64');
}
