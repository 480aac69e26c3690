import { tryDecodeJson } from '@steppe/domain/decoding/internal';
import * as v from 'valibot';
import type { EtcdClient } from '../engine/etcd/etcd-client.js';
import type { Fence } from '../engine/etcd/etcd-writer.js';
import type { EtcdKeys } from '../engine/etcd/etcd-keys.js';
import { COMPARE_CREATE_REVISION, type KeyValue, type TxnRequest } from '../engine/etcd/wire/etcd-messages.js';

export interface LeadershipTransferDeps {
  readonly client: EtcdClient;
  readonly keys: EtcdKeys;
}

/** How long the other servers wait for the target, in whole seconds. */
const WAIT_SECONDS = 2;

/**
 * Transfers leadership to a chosen server. The leader names the target in a short-lived key as it steps down, and no
 * other server campaigns while that key exists.
 */
export class LeadershipTransfer {
  readonly #ownId: string;
  readonly #deps: LeadershipTransferDeps;
  #chosen: string | undefined;
  /** Revision of etcd at which `#chosen` is valid. */
  #chosenAt = 0;

  constructor(ownId: string, deps: LeadershipTransferDeps) {
    this.#ownId = ownId;
    this.#deps = deps;
  }

  /** Whether this server may campaign. */
  get isOpen(): boolean {
    return this.#chosen === undefined || this.#chosen === this.#ownId;
  }

  /** Records the key as read at a revision; `undefined` if it did not exist. */
  didRead(kv: KeyValue | undefined, revision: number): void {
    this.#chosen = kv === undefined ? undefined : parseChosen(kv.value);
    this.#chosenAt = revision;
  }

  /** Records a change to the key, unless a newer one is known. */
  didChange(kv: KeyValue | undefined, revision: number): void {
    if (revision >= this.#chosenAt) this.didRead(kv, revision);
  }

  /** Additional comparisons and operations for the campaign's transaction. */
  get candidacy(): Pick<TxnRequest, 'compare' | 'success'> {
    const key = this.#deps.keys.successor;
    return this.#chosen === this.#ownId
      ? { compare: [], success: [{ deleteRange: { key } }] }
      : { compare: [{ target: COMPARE_CREATE_REVISION, key, createRevision: 0 }], success: [] };
  }

  /** Creates the lease for {@link LeadershipTransfer.transferTo}, which limits how long the others wait. */
  async grant(): Promise<bigint> {
    return (await this.#deps.client.grantLease(WAIT_SECONDS)).id;
  }

  /**
   * Atomically names the target and deletes the leader key.
   * @param fence - the fence of the leader that steps down
   * @returns the revision at which the region has no leader; `undefined` if another server was already the leader
   */
  async transferTo(
    serverId: string,
    { fence, lease }: { readonly fence: Fence; readonly lease: bigint },
  ): Promise<number | undefined> {
    const { client, keys } = this.#deps;
    const value = JSON.stringify({ successor: serverId });
    const { succeeded, header } = await client.txn({
      compare: [{ target: COMPARE_CREATE_REVISION, key: fence.key, createRevision: fence.createRevision }],
      success: [{ put: { key: keys.successor, value, lease } }, { deleteRange: { key: fence.key } }],
      failure: [],
    });
    if (!succeeded) return undefined;
    const revision = header?.revision ?? 0;
    // The watch may already have reported later changes.
    if (revision > this.#chosenAt) [this.#chosen, this.#chosenAt] = [serverId, revision];
    return revision;
  }
}

const CHOICE = v.object({ successor: v.string() });

/** `undefined` for a value that Steppe has not written. */
const parseChosen = (value: Buffer): string | undefined => tryDecodeJson(CHOICE, value.toString('utf8'))?.successor;
