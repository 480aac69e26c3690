import { tryDecodeJson } from '@steppe/domain/decoding/internal';
import type { Logger } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import type { EtcdClient } from '../engine/etcd/etcd-client.js';
import { rangeEnd, SERVER_RECORD, type EtcdKeys, type ServerRecord } from '../engine/etcd/etcd-keys.js';
import { EVENT_PUT, type KeyValue } from '../engine/etcd/wire/etcd-messages.js';

export interface ClusterWatchDeps {
  readonly client: EtcdClient;
  readonly keys: EtcdKeys;
  readonly logger: Logger;
  /** Called when the leader key was written, or with `undefined` when it was deleted. */
  onLeader(kv: KeyValue | undefined, revision: number): void;
  /** Called when the key with the target of a leadership transfer was written or deleted. */
  onSuccessor(kv: KeyValue | undefined, revision: number): void;
  /** Called when the watch ends, unless {@link ClusterWatch.stop} was called. */
  onEnd(): void;
}

/** The keys of the leader at one revision of etcd. */
export interface LeaderKeys {
  readonly leader: KeyValue | undefined;
  readonly successor: KeyValue | undefined;
  readonly revision: number;
}

/** Watches the keys under which the servers of a region and their leader are registered in etcd. */
export class ClusterWatch {
  readonly #deps: ClusterWatchDeps;
  readonly #servers = new Map<string, ServerRecord>();
  #stopWatch: (() => void) | undefined;

  constructor(deps: ClusterWatchDeps) {
    this.#deps = deps;
  }

  /** The servers whose leases exist. */
  get servers(): readonly ServerRecord[] {
    return [...this.#servers.values()];
  }

  get isFollowed(): boolean {
    return this.#stopWatch !== undefined;
  }

  /** Stops the watch, and reads all keys again. */
  async read(): Promise<LeaderKeys> {
    const { client, keys } = this.#deps;
    this.stop();
    const { kvs, header } = await client.range(this.#range);
    const find = (key: string): KeyValue | undefined => kvs.find((kv) => kv.key.toString('utf8') === key);
    const [leader, successor] = [find(keys.leader), find(keys.successor)];
    this.#servers.clear();
    for (const kv of kvs) if (kv !== leader && kv !== successor) this.#noteServer(kv);
    return { leader, successor, revision: header?.revision ?? 0 };
  }

  /** Watches from a revision on. */
  follow(startRevision: number): void {
    const { client, keys, logger } = this.#deps;
    this.#stopWatch = client.watch(
      { ...this.#range, startRevision },
      {
        onResponse: ({ events }) => {
          for (const { type, kv } of events) {
            if (kv === undefined) continue;
            const key = kv.key.toString('utf8');
            const written = type === EVENT_PUT ? kv : undefined;
            if (key === keys.leader) this.#deps.onLeader(written, kv.modRevision);
            else if (key === keys.successor) this.#deps.onSuccessor(written, kv.modRevision);
            else if (written !== undefined) this.#noteServer(written);
            else this.#servers.delete(key);
          }
        },
        onEnd: (error) => {
          logger.debug('server watch ended', { error: errorMessage(error) });
          this.#stopWatch = undefined;
          this.#deps.onEnd();
        },
      },
    );
  }

  stop(): void {
    this.#stopWatch?.();
    this.#stopWatch = undefined;
  }

  get #range(): { readonly key: string; readonly rangeEnd: string } {
    const { cluster } = this.#deps.keys;
    return { key: cluster, rangeEnd: rangeEnd(cluster) };
  }

  #noteServer({ key, value }: KeyValue): void {
    const record = parseRecord(value);
    if (record !== undefined) this.#servers.set(key.toString('utf8'), record);
  }
}

/** `undefined` for a value that Steppe has not written, and that is therefore not a server of this region. */
export const parseRecord = (value: Buffer): ServerRecord | undefined =>
  tryDecodeJson(SERVER_RECORD, value.toString('utf8'));
