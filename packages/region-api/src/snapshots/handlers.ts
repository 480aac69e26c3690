import { chunks, empty, json, type ApiRequest, type Reply } from '@steppe/http';
import { discardUnreadableRow, restoreRegion, unreadableRows } from '@steppe/region/internal';
import type { Clock, Random } from '@steppe/runtime';
import { saveState, type Leadership, type StateStore } from '@steppe/state';
import { errorMessage, isSteppeError } from '@steppe/values';
import { createHash } from 'node:crypto';
import { Readable, Writable } from 'node:stream';
import type { HandlersOf } from '../resource.js';
import { readHeaders } from '../shared/read-headers.js';
import { SNAPSHOT_BODY, type SNAPSHOTS_API } from './contract.js';
import { snapshotError } from './errors.js';

interface SnapshotHandlersDeps {
  readonly state: StateStore;
  readonly leadership: Leadership;
  readonly clock: Clock;
  readonly random: Random;
}

export class SnapshotHandlers implements HandlersOf<typeof SNAPSHOTS_API> {
  readonly #deps: SnapshotHandlersDeps;
  #isRestoring = false;

  constructor(deps: SnapshotHandlersDeps) {
    this.#deps = deps;
  }

  /** The headers contain a digest of the body, so the compressed snapshot is kept in memory until it has been sent. */
  async save({ signal }: ApiRequest): Promise<Reply> {
    const { state } = this.#deps;
    const snapshot = state.snapshot();
    const lastContactMs = state.ageMs;
    const made = { term: this.#deps.leadership.term, createdMs: Math.floor(this.#deps.clock.now()) };
    const hash = createHash('sha256');
    const body: Buffer[] = [];
    const out = new Writable({
      write: (chunk: Buffer, _, done) => {
        hash.update(chunk);
        body.push(chunk);
        done();
      },
    });
    await saveState({ snapshot: () => snapshot }, out, { signal, made });
    const knownLeader = this.#deps.leadership.leader() !== undefined;
    return chunks(Readable.from(body), {
      'Content-Type': 'application/x-gzip',
      Digest: `sha-256=${hash.digest('base64')}`,
      ...readHeaders({ index: snapshot.index, knownLeader, lastContactMs }),
    });
  }

  /** Restores one snapshot at a time, because each one is kept in memory until it is validated. */
  async restore(request: ApiRequest): Promise<Reply> {
    const { state } = this.#deps;
    if (this.#isRestoring) throw snapshotError('RESTORE_RUNNING');
    this.#isRestoring = true;
    try {
      const input = await SNAPSHOT_BODY.read(request);
      const index = await restoreRegion(input, { state, random: this.#deps.random });
      return empty(200, { 'X-Nomad-Index': `${index}` });
    } catch (error) {
      if (isSteppeError(error, 'STATE_SNAPSHOT_INVALID') || isSteppeError(error, 'STATE_ROW_INVALID')) {
        throw snapshotError('SNAPSHOT_UNUSABLE', errorMessage(error));
      }
      throw error;
    } finally {
      this.#isRestoring = false;
    }
  }

  listUnreadable(): Reply {
    return json(
      unreadableRows(this.#deps.state.snapshot()).map(({ key, reason, table }) => ({
        Key: key,
        Reason: reason,
        Table: table,
      })),
    );
  }

  async discardUnreadable({
    parameters: { table, key },
  }: ApiRequest<{ readonly table: string; readonly key: string }>): Promise<Reply> {
    const { index } = await discardUnreadableRow(this.#deps.state, table, key);
    return empty(200, { 'X-Nomad-Index': `${index}` });
  }
}
