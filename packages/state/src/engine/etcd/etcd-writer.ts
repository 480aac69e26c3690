import { isSteppeError } from '@steppe/values';
import { stateError } from '../../errors.js';
import type { EtcdClient } from './etcd-client.js';
import { rangeEnd, type EtcdKeys } from './etcd-keys.js';
import { withinOperationLimit, type Change } from './etcd-requests.js';
import { encodeHead, parseHead, type Position } from './etcd-rows.js';
import { COMPARE_CREATE_REVISION, COMPARE_MOD_REVISION, type TxnRequest } from './wire/etcd-messages.js';

/** Fencing token: etcd accepts a write only while this exact leader key exists. */
export interface Fence {
  readonly key: string;
  readonly createRevision: number;
}

export interface EtcdWriterDeps {
  readonly client: EtcdClient;
  readonly keys: EtcdKeys;
  /** `undefined` while this server does not lead. */
  readonly fence: () => Fence | undefined;
  /** Called when a write shows that the fence no longer exists. */
  readonly onDeposed: () => void;
}

type Changes = readonly Change[];

/**
 * The leader's writes. The client may retry a write, and etcd may execute an attempt much later, for example after a
 * member was paused. Every write is therefore guarded so that a late attempt has no effect.
 */
export class EtcdWriter {
  readonly #deps: EtcdWriterDeps;

  constructor(deps: EtcdWriterDeps) {
    this.#deps = deps;
  }

  /**
   * Commits `changes` after the commit of revision `known`. A late attempt fails, because that commit is no longer the
   * newest.
   * @returns revision of the new commit
   * @throws STATE_NOT_LEADER, STATE_DEPOSED, STATE_CONFLICT, STATE_OUTCOME_UNKNOWN, STATE_STORAGE_FAILED
   */
  async commit(known: number, head: Omit<Position, 'revision'>, changes: Changes): Promise<number> {
    const put = { put: { key: this.#deps.keys.head, value: encodeHead(head) } };
    return this.#write(known, [...withinOperationLimit(changes), put], head.id);
  }

  /**
   * Writes rows and chunks that have no effect until a commit points to them. A late attempt after that commit would
   * bring back old rows, but it fails, because `known` is no longer the newest commit.
   * @throws as {@link commit}
   */
  async stage(known: number, rows: Changes): Promise<number> {
    return this.#write(known, rows, undefined);
  }

  /**
   * Deletes the rows of replaced states and of aborted replacements.
   * @param head - the newest commit. A pending commit of another generation is conditional on an older head and will
   * fail, so rows written before this one are unreachable
   * @throws as {@link commit}
   */
  async deleteOrphans({ generation: current, revision }: Position): Promise<void> {
    for (const { generation, writtenAt } of await this.#fetchGenerations()) {
      if (generation !== current && writtenAt < revision) await this.#clear(generation);
    }
  }

  /** Generations that have rows, each with the revision of one row. */
  async #fetchGenerations(): Promise<readonly { readonly generation: number; readonly writtenAt: number }[]> {
    const { client, keys } = this.#deps;
    const found: { generation: number; writtenAt: number }[] = [];
    for (let key = keys.generations; ; ) {
      const { kvs } = await client.range({ key, rangeEnd: rangeEnd(keys.generations), limit: 1, keysOnly: true });
      const [first] = kvs;
      if (first === undefined) return found;
      const [name = ''] = first.key.toString('utf8').slice(keys.generations.length).split('/', 1);
      found.push({ generation: Number(name), writtenAt: first.modRevision });
      key = rangeEnd(`${keys.generations}${name}/`);
    }
  }

  /** Generations are never reused, so a late attempt deletes nothing that is in use. */
  async #clear(generation: number): Promise<void> {
    const { keys, onDeposed } = this.#deps;
    const fence = this.#requireFence();
    const rows = keys.rows(generation);
    const success = [{ deleteRange: { key: rows, rangeEnd: rangeEnd(rows) } }];
    const { succeeded } = await this.#sendTxn({ compare: [fenceCompare(fence)], success, failure: [] });
    if (succeeded) return;
    onDeposed();
    throw deposed();
  }

  async #write(known: number, changes: Changes, headId: string | undefined): Promise<number> {
    const { keys, onDeposed } = this.#deps;
    const fence = this.#requireFence();
    const { attempts, ...reply } = await this.#sendTxn({
      compare: [fenceCompare(fence), { target: COMPARE_MOD_REVISION, key: keys.head, modRevision: known }],
      success: changes,
      failure: [{ range: { key: keys.head } }, { range: { key: fence.key } }],
    });
    if (reply.succeeded) return reply.header?.revision ?? 0;
    const [newest, leader] = reply.responses.map(({ range }) => range?.kvs[0]);
    const found = newest?.modRevision ?? 0;
    // An earlier attempt succeeded, but its reply was lost.
    if (newest !== undefined && found !== known && parseHead(newest).id === headId) return found;
    if (leader?.createRevision === fence.createRevision) {
      throw stateError({ code: 'STATE_CONFLICT' }, 'write conflict with another write of this leader');
    }
    onDeposed();
    if (headId !== undefined && attempts > 1 && found !== known) throw outcomeUnknown();
    throw deposed();
  }

  #requireFence(): Fence {
    const fence = this.#deps.fence();
    if (fence === undefined) throw stateError({ code: 'STATE_NOT_LEADER' }, 'No cluster leader');
    return fence;
  }

  async #sendTxn(request: TxnRequest) {
    try {
      return await this.#deps.client.txn(request);
    } catch (error) {
      if (isSteppeError(error, 'STATE_ENGINE_UNAVAILABLE')) throw outcomeUnknown(error);
      throw error;
    }
  }
}

const fenceCompare = ({ key, createRevision }: Fence) =>
  ({
    target: COMPARE_CREATE_REVISION,
    key,
    createRevision,
  }) as const;

const deposed = () => stateError({ code: 'STATE_DEPOSED' }, 'this server is no longer the leader');

const outcomeUnknown = (cause?: unknown) =>
  stateError(
    { code: 'STATE_OUTCOME_UNKNOWN' },
    'etcd did not respond: the write may or may not have been committed',
    cause,
  );
