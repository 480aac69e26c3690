import { errorMessage, isSteppeError } from '@steppe/domain';
import { restoreRegion } from '@steppe/region';
import type { Clock, Random } from '@steppe/runtime';
import type { Leadership, StateStore } from '@steppe/state';
import { saveState } from '@steppe/state';
import { createHash } from 'node:crypto';
import { Readable, Writable } from 'node:stream';
import type { AclRule } from '../http/acl-rule.js';
import { MANAGEMENT } from '../http/acl-rule.js';
import { LEADER_OF_REGION } from '../http/answered-by.js';
import { apiError } from '../http/api-error.js';
import type { Reply } from '../http/reply/reply.js';
import { chunks, empty } from '../http/reply/reply.js';
import type { ApiRequest } from '../http/request/api-request.js';
import type { HttpRouteContribution } from '../http/route.js';
import { defineRoute } from '../http/route.js';
import { readHeaders } from './read-headers.js';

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
    if (this.#isRestoring) throw apiError('RESTORE_RUNNING');
    this.#isRestoring = true;
    try {
      const input = request.bodyStream({ maxBytes: MAX_SNAPSHOT_BYTES });
      const index = await restoreRegion(input, { state, random: this.#deps.random });
      return empty(200, { 'X-Nomad-Index': `${index}` });
    } catch (error) {
      if (isSteppeError(error, 'STATE_SNAPSHOT_INVALID') || isSteppeError(error, 'STATE_ROW_INVALID')) {
        throw apiError('SNAPSHOT_UNUSABLE', errorMessage(error));
      }
      throw error;
    } finally {
      this.#isRestoring = false;
    }
  }
}
