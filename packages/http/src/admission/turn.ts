import type { ResolvedCaller } from '@steppe/acl';
import { isBlockingQuery, isRead } from '../pipeline/blocking-query.js';
import type { BoundedCall } from '../request/bounded-call.js';
import type { Query } from '../request/query.js';
import type { AnyHttpRoute } from '../routing/route.js';
import { senderOf } from './sender.js';
import type { WorkGate } from './work-gate.js';
import type { Work, WorkLane } from './work-lane.js';

export interface TurnRequest {
  readonly route: AnyHttpRoute;
  readonly call: BoundedCall;
  readonly query: Query;
  readonly caller: ResolvedCaller | undefined;
  readonly isForwarded: boolean;
  /** Whether a built-in handler of this region does the work. Other regions and extensions may wait for anything. */
  readonly isOwnWork: boolean;
}

/** Routes about agents, the status of the region and its events never wait. */
const FOR_STATE: ReadonlySet<unknown> = new Set(['leader', 'only-leader', 'authoritative', 'chosen', 'server']);

/** The place of one request at the gate. */
export class Turn {
  /** Whether to take it once the body has arrived, so that a slow sender holds none. A body that is streamed needs none. */
  readonly followsBody: boolean;
  readonly #lane: WorkLane;
  readonly #work: Work;

  static isNeeded({ limits }: WorkGate, { answeredBy }: AnyHttpRoute): boolean {
    return limits.concurrent > 0 && FOR_STATE.has(answeredBy?.kind);
  }

  constructor(gate: WorkGate, { route, call, query, caller, isForwarded, isOwnWork }: TurnRequest) {
    const hasBody = (call.method === 'PUT' || call.method === 'POST') && route.describes?.body !== undefined;
    const blocks = isBlockingQuery(route, call, query);
    this.followsBody = isOwnWork && hasBody && !isForwarded;
    const lanes = isForwarded ? gate.forwarded : gate.here;
    this.#lane = blocks || isRead(route, call.method) ? lanes.read : lanes.write;
    this.#work = { sender: senderOf(caller, call), call, isCounted: isOwnWork && !blocks, sinceMs: 0 };
  }

  /** Returns a promise only if the request has to wait. @throws SERVER_BUSY */
  take(): Promise<void> | undefined {
    return this.#lane.enter(this.#work);
  }

  end(): void {
    this.#lane.leave(this.#work);
  }
}
