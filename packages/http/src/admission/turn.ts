import type { ResolvedCaller } from '@steppe/acl';
import { ERROR_HEADER } from '../errors/api-error.js';
import { isBlockingQuery, isRead } from '../pipeline/blocking-query.js';
import type { Reply } from '../reply/reply.js';
import type { ApiCall } from '../request/api-call.js';
import type { Query } from '../request/query.js';
import type { AnyHttpRoute } from '../routing/route.js';
import { senderOf } from './sender.js';
import type { WorkGate } from './work-gate.js';
import type { Work, WorkLane } from './work-lane.js';

export interface TurnRequest {
  readonly route: AnyHttpRoute;
  readonly call: ApiCall;
  readonly query: Query;
  readonly caller: ResolvedCaller | undefined;
  readonly isForwarded: boolean;
  /** The handler of an extension may wait for anything, and act before it reads the body. */
  readonly isBuiltIn: boolean;
}

/** Routes about agents, the status of the region and its events never wait. */
const FOR_STATE: ReadonlySet<unknown> = new Set(['leader', 'only-leader', 'authoritative', 'chosen', 'server']);
/** Sending such a reply may cost more than making it. */
const LARGE_BYTES = 256 * 1_024;

/** The place of one request at the gate. */
export class Turn {
  /** Whether to take it once the body has arrived, so that a slow sender holds none. A body that is streamed needs none. */
  readonly followsBody: boolean;
  readonly #lane: WorkLane;
  readonly #work: Work;

  static isNeeded({ limits }: WorkGate, { answeredBy }: AnyHttpRoute): boolean {
    return limits.concurrent > 0 && FOR_STATE.has(answeredBy?.kind);
  }

  constructor(gate: WorkGate, { route, call, query, caller, isForwarded, isBuiltIn }: TurnRequest) {
    const hasBody = (call.method === 'PUT' || call.method === 'POST') && route.describes?.body !== undefined;
    const blocks = isBlockingQuery(route, call, query);
    const sender = senderOf(caller, call);
    this.followsBody = hasBody && isBuiltIn && !isForwarded;
    this.#lane = blocks || isRead(route, call.method) ? gate.reads : gate.writes;
    // A flood is held back where it arrives, so that the leader does not spend its time on refusals.
    const isCounted = isBuiltIn && !blocks && (!isForwarded || this.#lane.isFlooding(sender));
    this.#work = { sender, call, isCounted, isForwarded, sinceMs: 0 };
  }

  /** Returns a promise only if the request has to wait. @throws SERVER_BUSY */
  take(): Promise<void> | undefined {
    return this.#lane.enter(this.#work);
  }

  end(reply: Reply): void {
    const isLarge = reply.kind === 'chunks' || (reply.kind === 'bytes' && reply.body.length > LARGE_BYTES);
    if (isLarge) this.#lane.leaveWhenSent(this.#work);
    else this.#lane.leave(this.#work);
    const isRefused = this.#work.isForwarded && reply.headers?.[ERROR_HEADER] === 'SERVER_BUSY';
    if (isRefused && !this.#work.call.signal.aborted) this.#lane.noteFlood(this.#work.sender);
  }
}
