import type { Member } from '@steppe/values/internal';
import { Secret } from '@steppe/values';
import type { Clock, Logger, Metrics, Phase, Random, Startable } from '@steppe/runtime';
import { LoopLag } from '@steppe/runtime/internal';
import { KeyringFile, noKeyStorage } from '../keyring/key-storage.js';
import type { KeyOperations } from '../keyring/key-operations.js';
import type { KeyGuard, LocalKeyring } from '../keyring/local-keyring.js';
import { openLocalKeyring } from '../keyring/open-local-keyring.js';
import { CheckedKeyOperations } from '../keyring/checked-key-operations.js';
import type { MemberlistTiming } from '../memberlist/options.js';
import type { SuspicionRecord } from '../memberlist/suspicion.js';
import { ExpiringMap } from '../serf/expiring-map.js';
import { NOMAD_SERF_TIMING } from '../serf/options.js';
import { Serf } from '../serf/serf.js';
import type { MemberGuard } from '../serf/serf-delegate.js';
import { FileSnapshotStore } from '../snapshot/file-snapshot-store.js';
import { NetTransport } from '../transport/net-transport.js';
import { joinHosts } from './join-hosts.js';
import type { JoinResult, Membership } from './membership.js';
import type { Resolver } from './resolver.js';

export interface GossipPoolOptions {
  /** Member name; for servers `<node name>.<region>`. */
  readonly name: string;
  /** IP address to bind. */
  readonly host: string;
  /** 0 picks a free port. */
  readonly port: number;
  /** IP address that other members should use. Default: the bound address. */
  readonly advertiseHost?: string;
  /** Called at start, when every other listener has its port. At most 512 bytes encoded. */
  readonly tags: () => Readonly<Record<string, string>>;
  readonly timing: MemberlistTiming;
  /** Base64 key. Without it, encryption is off unless the keyring file contains keys. */
  readonly encryptKey?: Secret;
  /** File that stores the keys across restarts. Without it, they are only kept in memory. */
  readonly keyringFile?: string | undefined;
  /** File that stores the known members across restarts. Without it, they are forgotten. */
  readonly snapshotFile?: string;
  /** Rejoins the pool of the snapshot even after a deliberate departure. Default: no. */
  readonly rejoinAfterLeave?: boolean;
  /** While this returns a reason, the member exchanges its state with nobody, and so cannot join a pool. */
  readonly isolation?: () => string | undefined;
  /** The reason for which the member has nothing to do with others, and ignores all that it receives. */
  readonly closure?: string | undefined;
  /** Can refuse a change of the keys, and the removal of one that another member asks for. */
  readonly keyGuard?: KeyGuard;
}

export interface GossipPoolDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics: Metrics;
  /** Can refuse members. Default: accepts all. */
  readonly memberGuard?: MemberGuard;
  /** Default: the system resolver. */
  readonly resolver?: Resolver;
}

const PRUNED_LIMITS = { ttlMs: 24 * 3_600_000, maxSize: 1_024 };

/**
 * An agent's gossip pool: a {@link Serf} on real sockets, with name resolution and with its keys and members stored in
 * files.
 */
export class GossipPool implements Membership, Startable {
  readonly name = 'gossip';
  readonly phase: Phase = 'membership';
  readonly #options: GossipPoolOptions;
  readonly #deps: GossipPoolDeps;
  readonly #localKeyring: LocalKeyring | undefined;
  readonly #listeners = new Set<() => void>();
  readonly #lag: LoopLag;
  readonly #pruned: ExpiringMap<Member>;
  #serf: Serf | undefined;
  #keyOperations: CheckedKeyOperations | undefined;

  /** @throws KEYRING_FILE_INVALID */
  constructor(options: GossipPoolOptions, deps: GossipPoolDeps) {
    this.#options = options;
    this.#deps = deps;
    const { encryptKey, keyringFile, keyGuard } = options;
    this.#localKeyring = openLocalKeyring(
      encryptKey,
      keyringFile === undefined ? noKeyStorage : new KeyringFile(keyringFile),
      keyGuard,
    );
    this.#pruned = new ExpiringMap(PRUNED_LIMITS, deps);
    this.#lag = new LoopLag({ clock: deps.clock, onLag: (ms) => this.#serf?.noteLoopLag(ms) });
  }

  /** @throws GOSSIP_LISTEN_FAILED, GOSSIP_TAGS_TOO_LARGE */
  async start(): Promise<void> {
    const { name, host, port, advertiseHost, tags, timing, encryptKey, snapshotFile, isolation, closure } =
      this.#options;
    const { clock, random, logger, metrics, memberGuard } = this.#deps;
    if (encryptKey !== undefined && this.#localKeyring?.toBase64()[0] !== encryptKey.reveal()) {
      logger.warn('WARNING: keyring exists but -encrypt given, using keyring', {
        file: this.#options.keyringFile,
        fix: 'after a key rotation, put the new key into the configuration; otherwise delete the file to use the configured key',
      });
    }
    if (closure !== undefined) logger.warn(closure);
    const transport = new NetTransport(
      { host, port, streamIdleMs: timing.tcpTimeoutMs, ignoresDatagrams: closure !== undefined },
      { clock, logger, metrics, isolation: () => closure ?? isolation?.() },
    );
    const serf = new Serf(
      {
        ...NOMAD_SERF_TIMING,
        memberlist: { ...timing, name, ...(advertiseHost === undefined ? {} : { advertise: { host: advertiseHost } }) },
        tags: tags(),
        rejoinAfterLeave: this.#options.rejoinAfterLeave ?? false,
      },
      {
        transport,
        clock,
        random,
        logger,
        metrics,
        ...(this.#localKeyring && { keyring: this.#localKeyring }),
        ...(memberGuard && { memberGuard }),
        ...(snapshotFile === undefined ? {} : { snapshotStore: new FileSnapshotStore(snapshotFile) }),
      },
    );
    serf.onEvent((event) => {
      if (event.type === 'user' || event.type === 'query') return;
      for (const member of 'members' in event ? event.members : []) {
        if (event.type === 'member-reap' && member.status === 'left') this.#pruned.set(member.name, member);
        else this.#pruned.delete(member.name);
      }
      this.#notifyListeners();
    });
    await serf.start();
    this.#serf = serf;
    this.#keyOperations = new CheckedKeyOperations({ queries: serf.keyQueries, keyring: this.#localKeyring, logger });
    this.#lag.start();
    this.#notifyListeners();
  }

  async stop(): Promise<void> {
    this.#lag.stop();
    await this.#serf?.stop();
  }

  /** Sends tags beside those of the options. They replace those of an earlier call. @throws as `Serf.setTags` */
  async setExtraTags(tags: Readonly<Record<string, string>>): Promise<void> {
    await this.#serf?.setTags({ ...this.#options.tags(), ...tags });
  }

  /** The bound gossip port; 0 before start. */
  get port(): number {
    return this.#serf?.local().port ?? 0;
  }

  local(): Member {
    return this.#running().local();
  }

  members(): readonly Member[] {
    return this.#serf?.members() ?? NOBODY;
  }

  pruned(): readonly Member[] {
    return this.#pruned.values();
  }

  async join(addresses: readonly string[], { signal }: { readonly signal: AbortSignal }): Promise<JoinResult> {
    return joinHosts(this.#running(), addresses, { ignoreOldEvents: true, signal }, this.#deps.resolver);
  }

  async forceLeave(name: string, { prune }: { readonly prune: boolean }): Promise<void> {
    await this.#running().forceLeave(name, { prune });
  }

  async leave(): Promise<void> {
    await this.#running().leave();
  }

  keyring(): KeyOperations {
    this.#running();
    return this.#keyOperations as CheckedKeyOperations;
  }

  localKeys(): readonly Secret[] {
    return (this.#localKeyring?.toBase64() ?? []).map((key) => new Secret(key));
  }

  rttMs(name: string): number | undefined {
    const { name: own } = this.#options;
    return name === own ? 0 : this.#running().rttMs(own, name);
  }

  suspicions(name: string): readonly SuspicionRecord[] {
    return this.#running().suspicions(name);
  }

  stats(): Readonly<Record<string, string>> {
    return { ...this.#running().stats(), ...(this.#options.closure !== undefined && { closed: 'true' }) };
  }

  onDidChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  #notifyListeners(): void {
    for (const listener of this.#listeners) listener();
  }

  #running(): Serf {
    if (this.#serf === undefined) throw new Error('the gossip pool has not started');
    return this.#serf;
  }
}

const NOBODY: readonly Member[] = Object.freeze([]);
