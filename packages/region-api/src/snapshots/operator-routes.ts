import { errorMessage, isSteppeError } from '@steppe/domain';
import type { AclRule, ApiRequest, HttpRouteContribution, Reply } from '@steppe/http';
import { chunks, defineRoute, empty, LEADER_OF_REGION, MANAGEMENT } from '@steppe/http';
import { restoreRegion } from '@steppe/region';
import type { Clock, Random } from '@steppe/runtime';
import type { Leadership, StateStore } from '@steppe/state';
import { saveState } from '@steppe/state';
import { createHash } from 'node:crypto';
import { Readable, Writable } from 'node:stream';
import { readHeaders } from '../shared/read-headers.js';
import { snapshotError } from './errors.js';

/** Maximum size of a snapshot to restore, bytes; well above the commit limit of every engine. */
const MAX_SNAPSHOT_BYTES = 1_024 * 1_024 * 1_024;

const SNAPSHOT = { media: 'application/x-gzip' };
const SAVE_SNAPSHOT: AclRule = {
  requires: [{ check: 'OperatorOp', capability: 'snapshot-save' }],
  tokenErrors: 'plain',
};

export interface OperatorRoutesDeps {
  readonly state: () => StateStore;
  readonly leadership: () => Leadership;
  readonly clock: Clock;
  readonly random: Random;
}

/** `/v1/operator/snapshot`: snapshots of the region's state. */
export class OperatorRoutes implements HttpRouteContribution {
  readonly routes;
  readonly #deps: OperatorRoutesDeps;
  #isRestoring = false;

  constructor(deps: OperatorRoutesDeps) {
    this.#deps = deps;
    this.routes = [
      defineRoute({
        path: '/v1/operator/snapshot',
        methods: ['GET'],
        summary: 'Save a snapshot of the state of the region.',
        describes: { reply: SNAPSHOT },
        commonParameters: true,
        answeredBy: LEADER_OF_REGION,
        acl: SAVE_SNAPSHOT,
        handle: (request) => this.#save(request),
      }),
      defineRoute({
        path: '/v1/operator/snapshot',
        methods: ['PUT', 'POST'],
        summary: 'Restore the state of the region from a snapshot.',
        describes: { body: SNAPSHOT },
        commonParameters: true,
        answeredBy: LEADER_OF_REGION,
        acl: MANAGEMENT,
        handle: (request) => this.#restore(request),
      }),
    ];
  }

  /** The headers contain a digest of the body, so the compressed snapshot is kept in memory until it has been sent. */
  async #save({ signal }: ApiRequest): Promise<Reply> {
    const state = this.#deps.state();
    const snapshot = state.snapshot();
    const lastContactMs = state.ageMs;
    const made = { term: this.#deps.leadership().term, createdMs: Math.floor(this.#deps.clock.now()) };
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
    const knownLeader = this.#deps.leadership().leader() !== undefined;
    return chunks(Readable.from(body), {
      'Content-Type': 'application/x-gzip',
      Digest: `sha-256=${hash.digest('base64')}`,
      ...readHeaders({ index: snapshot.index, knownLeader, lastContactMs }),
    });
  }

  /** Restores one snapshot at a time, because each one is kept in memory until it is validated. */
  async #restore(request: ApiRequest): Promise<Reply> {
    const state = this.#deps.state();
    if (this.#isRestoring) throw snapshotError('RESTORE_RUNNING');
    this.#isRestoring = true;
    try {
      const input = request.bodyStream({ maxBytes: MAX_SNAPSHOT_BYTES });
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
}
