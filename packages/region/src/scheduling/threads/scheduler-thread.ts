import { inspect, types } from 'node:util';
import type { Evaluation } from '@steppe/domain';
import type { Clock, LogFields, Logger, Random, RecordLevel } from '@steppe/runtime';
import { mergeFields, redactForInspection } from '@steppe/values/log-values/internal';
import {
  BUILT_IN_SCHEDULERS,
  builtInScheduler,
  type DraftPlan,
  type Planner,
  type PlanOutcome,
  type SchedulerContribution,
  type SchedulerDeps,
  type SchedulingState,
} from '@steppe/scheduler';
import { UnwrittenPlans } from '@steppe/scheduler/internal';
import { errorMessage } from '@steppe/values';
import type { loadThreadRules } from './load-thread-rules.js';
import { fullResult } from './omitted-fields.js';
import type {
  FromThread,
  JobState,
  PlanAnswer,
  PlannerCall,
  ThreadRecord,
  ThreadRules,
  ToThread,
} from './thread-messages.js';
import { ThreadState } from './thread-state.js';

export interface SchedulerThreadDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly loadRules: typeof loadThreadRules;
  readonly post: (message: FromThread) => void;
  readonly unwrittenPlans?: UnwrittenPlans;
}

/** Log records that wait for the next message. Beyond that, only errors are kept. */
const MAX_RECORDS = 1_000;

type Schedulers = ReadonlyMap<string, SchedulerContribution>;

interface Call {
  resolve(answer: PlanAnswer | undefined): void;
  reject(error: unknown): void;
}

/**
 * Runs schedulers outside the server's event loop. While one evaluation waits for the leader, it works on others. The
 * requests of each go to the worker that sent it.
 */
export class SchedulerThread {
  readonly #deps: SchedulerThreadDeps;
  readonly #state = new ThreadState();
  readonly #calls = new Map<number, Call>();
  /** For the evaluations in progress. */
  readonly #aborting = new Map<number, AbortController>();
  readonly #records: ThreadRecord[] = [];
  /** A string says why the rules could not be loaded. */
  #schedulers: Promise<Schedulers | string>;
  #hasRules = false;
  #lastCall = 0;

  constructor(deps: SchedulerThreadDeps) {
    this.#deps = deps;
    this.#schedulers = Promise.resolve(schedulersWith(deps));
  }

  receive(message: ToThread): void {
    switch (message.kind) {
      case 'rules':
        this.#hasRules = true;
        this.#schedulers = this.#loadRules(message.rules);
        return;
      case 'process':
        void this.#process(message.work, message.evaluation, message.state);
        return;
      case 'answer':
        this.#take(message.call)?.resolve(message.answer);
        return;
      case 'refused':
        this.#take(message.call)?.reject(new Error(message.message));
        return;
      case 'abort':
        this.#aborting.get(message.work)?.abort(new Error(message.message));
        return;
      default:
        this.#state.receive(message);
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

  async #process(work: number, evaluation: Evaluation, state: JobState): Promise<void> {
    const aborting = new AbortController();
    this.#aborting.set(work, aborting);
    try {
      const planner = this.#planner(work, state);
      const schedulers = await this.#schedulers;
      if (typeof schedulers === 'string') {
        this.#post({ kind: 'failed', work, message: schedulers, isUnusable: true });
        return;
      }
      const scheduler = schedulers.get(evaluation.type);
      if (scheduler === undefined) throw new Error(`no scheduler for evaluations of type ${evaluation.type}`);
      await scheduler.process(evaluation, planner, { signal: aborting.signal });
      this.#post({ kind: 'done', work });
    } catch (error) {
      this.#post({ kind: 'failed', work, message: errorMessage(error) });
    } finally {
      this.#aborting.delete(work);
    }
  }

  #planner(work: number, state: JobState): Planner {
    const send = async (ask: PlannerCall): Promise<void> => {
      await this.#call(work, ask);
    };
    return {
      state: this.#view(state),
      submitPlan: (plan) => this.#submit(work, plan),
      refresh: async () => this.#view((await this.#call(work, { method: 'refresh' }))?.refreshed ?? state),
      updateEval: (evaluation) => send({ method: 'updateEval', evaluation }),
      createEval: (evaluation) => send({ method: 'createEval', evaluation }),
      reblockEval: (evaluation) => send({ method: 'reblockEval', evaluation }),
    };
  }

  #view(state: JobState): SchedulingState {
    // As on the main thread, a rule cannot change the job.
    if (this.#hasRules) freezeAll([state.job, state.versions]);
    return this.#state.viewFor(state);
  }

  async #submit(work: number, plan: DraftPlan): Promise<PlanOutcome> {
    const answer = await this.#call(work, { method: 'submitPlan', plan });
    if (answer?.result === undefined) throw new Error('no result for the submitted plan');
    return { result: fullResult(answer.result, plan), newState: answer.refreshed && this.#view(answer.refreshed) };
  }

  #call(work: number, ask: PlannerCall): Promise<PlanAnswer | undefined> {
    this.#lastCall += 1;
    const call = this.#lastCall;
    return new Promise((resolve, reject) => {
      this.#calls.set(call, { resolve, reject });
      this.#post({ kind: 'call', work, call, ask });
    });
  }

  #take(call: number): Call | undefined {
    const waiting = this.#calls.get(call);
    this.#calls.delete(call);
    return waiting;
  }
}

function freezeAll(value: unknown): void {
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value) || Object.isFrozen(value)) return;
  for (const part of Object.values(Object.freeze(value))) freezeAll(part);
}

const schedulersWith = ({ unwrittenPlans = new UnwrittenPlans(), ...deps }: SchedulerDeps): Schedulers =>
  new Map(BUILT_IN_SCHEDULERS.map((type) => [type, builtInScheduler(type, { ...deps, unwrittenPlans })]));

/** Makes records for the server, whose logger filters them by level. */
function threadLogger(send: (record: ThreadRecord) => void, name = '', shared: LogFields = {}): Logger {
  const at =
    (level: RecordLevel) =>
    (message: string, fields?: LogFields): void => {
      const entries = Object.entries(redactForInspection(mergeFields(shared, fields))).map(
        ([key, value]) => [key, cloneable(value)] as const,
      );
      send({ level, name, message, fields: Object.fromEntries(entries) });
    };
  return {
    name,
    trace: at('trace'),
    debug: at('debug'),
    info: at('info'),
    warn: at('warn'),
    error: at('error'),
    isEnabled: () => true,
    named: (child) => threadLogger(send, name === '' ? child : `${name}.${child}`, shared),
    with: (fields) => threadLogger(send, name, mergeFields(shared, fields)),
  };
}

/** Objects become text here, because a copy would lose the class that redacts a secret. */
function cloneable(value: unknown): unknown {
  if (types.isNativeError(value)) return value.message;
  const isPlain = value === null || !['object', 'function', 'symbol'].includes(typeof value);
  return isPlain ? value : inspect(value, { breakLength: Number.POSITIVE_INFINITY });
}
