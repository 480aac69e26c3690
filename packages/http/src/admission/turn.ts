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
  /** False for the route of an extension, whose handler may wait for anything, or act before it reads the body. */
  readonly isBuiltIn: boolean;
}

/** The kinds of `answeredBy` whose routes use the state. Routes about agents, status and events never wait. */
const FOR_STATE: ReadonlySet<unknown> = new Set(['leader', 'only-leader', 'authoritative', 'chosen', 'server']);
/** A larger reply keeps its turn until it is sent, because sending it may cost more than building it. */
const LARGE_BYTES = 256 * 1_024;
/** A follower forwards this many times `concurrent` without counting them, so that its round trips limit nobody. */
const PASSED_ON_FACTOR = 2;

/** The place of one request at the gate. */
export class Turn {
  /**
   * Whether the turn is taken only after the body has arrived, so that a slow sender holds none. A request whose body
   * is streamed takes no turn.
   */
  readonly followsBody: boolean;
  readonly #lane: WorkLane;
  readonly #work: Work;
  readonly #isPassedOn: boolean;

  static isNeeded({ limits }: WorkGate, { answeredBy }: AnyHttpRoute): boolean {
    return limits.concurrent > 0 && FOR_STATE.has(answeredBy?.kind);
  }

  constructor(gate: WorkGate, { route, call, query, caller, isForwarded, isBuiltIn }: TurnRequest) {
    const hasBody = (call.method === 'PUT' || call.method === 'POST') && route.describes?.body !== undefined;
    const blocks = isBlockingQuery(route, call, query);
    const sender = senderOf(caller, call);
    this.followsBody = hasBody && isBuiltIn && !isForwarded;
    this.#lane = blocks || isRead(route, call.method) ? gate.reads : gate.writes;
    // A flood is held back where it arrives, because reading and refusing it would take all the time of the leader.
    const mayPass = this.#lane.passedOn < PASSED_ON_FACTOR * gate.limits.concurrent;
    const isPassedOn = isForwarded && mayPass && !this.#lane.isFlooding(sender);
    const isCounted = isBuiltIn && !blocks && !isPassedOn;
    this.#isPassedOn = isBuiltIn && !blocks && isPassedOn;
    if (this.#isPassedOn) this.#lane.passedOn += 1;
    this.#work = { sender, call, isCounted, isForwarded, sinceMs: 0 };
  }

  get account(): string {
    return this.#work.sender.account;
  }

  /** The number of the caller's other requests that wait here. */
  get heldBack(): number {
    return this.#lane.waitingOf(this.#work.sender);
  }

  /** Returns a promise only if the request has to wait. @throws SERVER_BUSY */
  take(): Promise<void> | undefined {
    return this.#lane.enter(this.#work);
  }

  end(reply: Reply): void {
    if (this.#isPassedOn) this.#lane.passedOn -= 1;
    const isLarge = reply.kind === 'chunks' || (reply.kind === 'bytes' && reply.body.length > LARGE_BYTES);
    if (isLarge) this.#lane.leaveWhenSent(this.#work);
    else this.#lane.leave(this.#work);
    const isRefused = this.#work.isForwarded && reply.headers?.[ERROR_HEADER] === 'SERVER_BUSY';
    if (isRefused && !this.#work.call.signal.aborted) this.#lane.noteFlood(this.#work.sender);
  }
}
