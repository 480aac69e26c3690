import type { Evaluation, PlanResult } from '@steppe/domain';
import { errorMessage } from '@steppe/domain';
import type { Clock, Random } from '@steppe/runtime';
import type { DraftPlan, Planner, PlanOutcome, SchedulerContribution, SchedulerDeps } from '@steppe/scheduler';
import { BUILT_IN_SCHEDULERS, builtInScheduler } from '@steppe/scheduler';
import type { ImagePiece, StateSnapshot } from '@steppe/state';
import { imageOf, Projection } from '@steppe/state';
import { SchedulingStateView } from '../scheduling-state-view.js';
import type { loadThreadRules } from './load-thread-rules.js';
import { SCHEDULING_TABLES } from './scheduling-tables.js';
import { threadLogger } from './thread-logger.js';
import type { FromThread, PlannerCall, ThreadRecord, ThreadRules, ToThread } from './thread-messages.js';

export interface SchedulerThreadDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly loadRules: typeof loadThreadRules;
  readonly post: (message: FromThread) => void;
}

/** Log records that wait for the next message. Beyond that, only errors are kept. */
const MAX_RECORDS = 1_000;

type Schedulers = ReadonlyMap<string, SchedulerContribution>;

interface IndexWaiter {
  readonly index: number;
  resolve(snapshot: StateSnapshot): void;
}

interface Call {
  resolve(result: PlanResult | undefined): void;
  reject(error: unknown): void;
}

/**
 * Runs schedulers outside the server's event loop. It keeps its own copy of the tables that schedulers read, and
 * processes one evaluation at a time. Its requests go to the worker that sent the evaluation.
 */
export class SchedulerThread {
  readonly #deps: SchedulerThreadDeps;
  readonly #projection: Projection;
  readonly #waiters = new Set<IndexWaiter>();
  readonly #calls = new Map<number, Call>();
  readonly #records: ThreadRecord[] = [];
  /** A string says why the rules could not be loaded. */
  #schedulers: Promise<Schedulers | string>;
  /** Pieces of a state that is being received. */
  #pieces: ImagePiece[] = [];
  #lastCall = 0;
  #aborting = new AbortController();

  constructor(deps: SchedulerThreadDeps) {
    this.#deps = deps;
    const wake = (): void => this.#wake();
    this.#projection = new Projection(SCHEDULING_TABLES, { didCommit: wake, didReset: wake });
    this.#schedulers = Promise.resolve(schedulersWith(deps));
  }

  receive(message: ToThread): void {
    switch (message.kind) {
      case 'rules':
        this.#schedulers = this.#loadRules(message.rules);
        return;
      case 'load':
        this.#pieces = [];
        return;
      case 'piece':
        this.#pieces.push(message.piece);
        return;
      case 'loaded':
        this.#projection.reset(imageOf(message.index, this.#pieces));
        this.#pieces = [];
        return;
      case 'commit':
        this.#projection.commit(message.commit);
        return;
      case 'process':
        void this.#process(message.evaluation, message.index);
        return;
      case 'answer':
        this.#take(message.call)?.resolve(message.result);
        return;
      case 'refused':
        this.#take(message.call)?.reject(new Error(message.message));
        return;
      case 'abort':
        this.#aborting.abort(new Error(message.message));
        return;
    }
  }

  async #loadRules(wanted: ThreadRules): Promise<Schedulers | string> {
    const { clock, random, loadRules } = this.#deps;
    const deps = { clock, random, logger: threadLogger((record) => this.#log(record)) };
    try {
      const rules = await loadRules(wanted, deps);
      const [found, expected] = [rules.map(({ name }) => name), wanted.names].map((all) => all.toSorted().join(', '));
      if (found !== expected) throw new Error(`the thread has the rules [${found}] instead of [${expected}]`);
      return schedulersWith({ ...deps, rules });
    } catch (error) {
      return errorMessage(error);
    }
  }

  #log(record: ThreadRecord): void {
    if (this.#records.length < MAX_RECORDS || record.level === 'error') this.#records.push(record);
  }

  #post(message: FromThread): void {
    this.#deps.post(this.#records.length === 0 ? message : { ...message, records: this.#records.splice(0) });
  }

  async #process(evaluation: Evaluation, index: number): Promise<void> {
    this.#aborting = new AbortController();
    try {
      const schedulers = await this.#schedulers;
      if (typeof schedulers === 'string') {
        this.#post({ kind: 'failed', message: schedulers, isUnusable: true });
        return;
      }
      const scheduler = schedulers.get(evaluation.type);
      if (scheduler === undefined) throw new Error(`no scheduler for evaluations of type ${evaluation.type}`);
      const planner = await this.#planner(index);
      await scheduler.process(evaluation, planner, { signal: this.#aborting.signal });
      this.#post({ kind: 'done' });
    } catch (error) {
      this.#post({ kind: 'failed', message: errorMessage(error) });
    }
  }

  async #planner(index: number): Promise<Planner> {
    const state = new SchedulingStateView(await this.#stateAt(index));
    const send = async (ask: PlannerCall): Promise<void> => {
      await this.#call(ask);
    };
    return {
      state,
      submitPlan: (plan) => this.#submit(plan),
      updateEval: (evaluation) => send({ method: 'updateEval', evaluation }),
      createEval: (evaluation) => send({ method: 'createEval', evaluation }),
      reblockEval: (evaluation) => send({ method: 'reblockEval', evaluation }),
    };
  }

  async #submit(plan: DraftPlan): Promise<PlanOutcome> {
    const result = await this.#call({ method: 'submitPlan', plan });
    if (result === undefined) throw new Error('no result for the submitted plan');
    if (result.refreshIndex === 0) return { result, newState: undefined };
    return { result, newState: new SchedulingStateView(await this.#stateAt(result.refreshIndex)) };
  }

  #call(ask: PlannerCall): Promise<PlanResult | undefined> {
    this.#lastCall += 1;
    const call = this.#lastCall;
    return new Promise((resolve, reject) => {
      this.#calls.set(call, { resolve, reject });
      this.#post({ kind: 'call', call, ask });
    });
  }

  #take(call: number): Call | undefined {
    const waiting = this.#calls.get(call);
    this.#calls.delete(call);
    return waiting;
  }

  /** Waits for an index; its commits are already on their way if the server has them. */
  #stateAt(index: number): Promise<StateSnapshot> {
    const { snapshot } = this.#projection;
    if (snapshot.index >= index) return Promise.resolve(snapshot);
    return new Promise((resolve) => {
      this.#waiters.add({ index, resolve });
    });
  }

  #wake(): void {
    const { snapshot } = this.#projection;
    for (const waiting of this.#waiters) {
      if (snapshot.index < waiting.index) continue;
      this.#waiters.delete(waiting);
      waiting.resolve(snapshot);
    }
  }
}

const schedulersWith = (deps: SchedulerDeps): Schedulers =>
  new Map(BUILT_IN_SCHEDULERS.map((type) => [type, builtInScheduler(type, deps)]));
