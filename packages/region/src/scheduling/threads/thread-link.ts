import type { Allocation, Evaluation } from '@steppe/domain';
import type { Clock, Logger, Timer } from '@steppe/runtime';
import { peerTimers } from '@steppe/runtime/internal';
import type { Planner } from '@steppe/scheduler';
import type { Commit, StateStore } from '@steppe/state';
import { ALLOCATIONS } from '@steppe/state/internal';
import { errorMessage } from '@steppe/values';
import type { ThreadPort } from '../../threads/spawn-thread.js';
import { JobFeed, type JobCopy } from './job-feed.js';
import { briefResult, withHistory, withPreempted } from './omitted-fields.js';
import { StateFeed } from './state-feed.js';
import type { FromThread, PlanAnswer, PlannerCall, ThreadRules, ToThread } from './thread-messages.js';

export interface ThreadLinkDeps {
  readonly port: ThreadPort<ToThread, FromThread>;
  readonly state: StateStore;
  readonly rules: ThreadRules | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Called if the thread could not load the rules, before it is ended. */
  readonly onUnusable: (error: string) => void;
  /** Called if the thread exits by itself. */
  readonly onDied: () => void;
}

/** An evaluation that the thread is processing. */
interface Work {
  readonly planner: Planner;
  readonly copy: JobCopy;
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
  /** The allocations that its last plan preempts, as they were before. */
  readonly preempted: Map<string, Allocation | undefined>;
}

/** By then, the broker has taken the evaluation back. */
const STUCK_MS = 60_000;

/** The server's side of one scheduler thread: keeps its state current, and answers the requests of its evaluations. */
export class ThreadLink {
  readonly #deps: ThreadLinkDeps;
  readonly #feed: StateFeed;
  readonly #jobs: JobFeed;
  readonly #works = new Map<number, Work>();
  /** The evaluations for which the thread owes a message. */
  readonly #computing = new Set<number>();
  #loading: Promise<void>;
  #watchdog: Timer | undefined;
  #lastWork = 0;
  #hasEnded = false;

  constructor(deps: ThreadLinkDeps) {
    const { port, state, rules, clock, logger } = deps;
    this.#deps = deps;
    this.#feed = new StateFeed({ send: (message) => port.post(message), clock });
    this.#jobs = new JobFeed({ post: (message) => this.#feed.post(message), clock });
    port.onMessage((message) => this.#receive(message));
    port.onExit((reason) => {
      if (this.#hasEnded) return;
      logger.error('scheduler thread exited', { reason });
      deps.onDied();
      this.#close(`scheduler thread exited: ${reason}`);
    });
    if (rules !== undefined) this.#feed.post({ kind: 'rules', rules });
    this.#loading = this.#feed.load(state.snapshot());
  }

  get hasEnded(): boolean {
    return this.#hasEnded;
  }

  get isIdle(): boolean {
    return this.#works.size === 0;
  }

  /** Resolves once the thread has been sent the whole state, or has ended. */
  async loaded(): Promise<void> {
    const loading = this.#loading;
    await loading;
    if (loading !== this.#loading) await this.loaded();
  }

  /** @param commit - `undefined` if everything may have changed */
  didCommit(commit: Commit | undefined): void {
    const snapshot = this.#deps.state.snapshot();
    if (commit === undefined) this.#loading = this.#feed.load(snapshot);
    else this.#feed.didCommit(commit, snapshot);
  }

  async process(evaluation: Evaluation, planner: Planner, signal: AbortSignal): Promise<void> {
    this.#lastWork += 1;
    const work = this.#lastWork;
    const copy = this.#jobs.take({ namespace: evaluation.namespace, id: evaluation.jobId });
    const abort = (): void => this.#feed.post({ kind: 'abort', work, message: errorMessage(signal.reason) });
    signal.addEventListener('abort', abort, { once: true });
    try {
      await new Promise<void>((resolve, reject) => {
        this.#works.set(work, { planner, copy, resolve, reject, preempted: new Map() });
        this.#begin(work, evaluation, copy).catch(reject);
      });
    } finally {
      signal.removeEventListener('abort', abort);
      this.#works.delete(work);
      this.#jobs.release(copy);
    }
  }

  /** Terminates the thread. Its evaluations fail with this reason. */
  async end(reason: string): Promise<void> {
    this.#close(reason);
    await this.#deps.port.end();
  }

  async #begin(work: number, evaluation: Evaluation, copy: JobCopy): Promise<void> {
    const state = await this.#jobs.update(copy, this.#deps.state.snapshot());
    this.#feed.post({ kind: 'process', work, evaluation, state });
    this.#expect(work);
  }

  #receive(message: FromThread): void {
    const { logger, onUnusable } = this.#deps;
    for (const { level, name, message: text, fields } of message.records ?? []) {
      (name === '' ? logger : logger.named(name))[level](text, fields);
    }
    const work = this.#works.get(message.work);
    if (work === undefined || this.#hasEnded) return;
    this.#computing.delete(message.work);
    this.#watch();
    if (message.kind === 'call') void this.#answer(work, message);
    else if (message.kind === 'done') work.resolve();
    else if (message.isUnusable === true) {
      onUnusable(message.message);
      void this.end(`the scheduler thread failed to load the placement rules: ${message.message}`);
    } else work.reject(new Error(message.message));
  }

  async #answer(work: Work, { work: id, call, ask }: Extract<FromThread, { readonly kind: 'call' }>): Promise<void> {
    try {
      this.#feed.post({ kind: 'answer', call, answer: await this.#callPlanner(work, ask) });
    } catch (error) {
      this.#feed.post({ kind: 'refused', call, message: errorMessage(error) });
    }
    this.#expect(id);
  }

  async #callPlanner({ planner, copy, preempted }: Work, ask: PlannerCall): Promise<PlanAnswer | undefined> {
    const { state } = this.#deps;
    const current = (id: string): Allocation | undefined => state.snapshot().get(ALLOCATIONS, id);
    if (ask.method === 'refresh') {
      await planner.refresh?.();
      return { refreshed: await this.#jobs.update(copy, state.snapshot()) };
    }
    if (ask.method !== 'submitPlan') {
      await planner[ask.method](withPreempted(ask.evaluation, (id) => preempted.get(id) ?? current(id)));
      return undefined;
    }
    for (const { allocationId } of Object.values(ask.plan.nodePreemptions ?? {}).flat()) {
      preempted.set(allocationId, current(allocationId));
    }
    const { result, newState } = await planner.submitPlan(withHistory(ask.plan, (id) => copy.sent.get(id)));
    const refreshed = newState === undefined ? undefined : await this.#jobs.update(copy, state.snapshot());
    return { result: briefResult(result), refreshed };
  }

  #expect(work: number): void {
    if (this.#hasEnded) return;
    this.#computing.add(work);
    if (this.#watchdog === undefined) this.#watch();
  }

  /** Only the end of its thread stops a rule that loops forever. */
  #watch(): void {
    const { rules, clock, logger } = this.#deps;
    this.#watchdog?.cancel();
    this.#watchdog = undefined;
    if (rules === undefined || this.#computing.size === 0) return;
    this.#watchdog = peerTimers(clock).setTimer(STUCK_MS, () => {
      logger.error('terminating a scheduler thread that does not answer', { rules: rules.names.join(', ') });
      void this.end('the scheduler thread did not answer; a placement rule may hang');
    });
  }

  #close(reason: string): void {
    this.#hasEnded = true;
    this.#watchdog?.cancel();
    this.#feed.end();
    for (const { reject } of this.#works.values()) reject(new Error(reason));
  }
}
