import type { Evaluation, PlanResult } from '@steppe/domain';
import { errorMessage } from '@steppe/domain';
import type { Clock, LogFields, Logger, Phase, Startable, Timer } from '@steppe/runtime';
import type { Planner, SchedulerContribution } from '@steppe/scheduler';
import type { StateStore } from '@steppe/state';
import { schedulingCommit } from './scheduling-tables.js';
import { StateFeed } from './state-feed.js';
import type { PlannerCall, SchedulerThreadPort, ThreadRecord, ThreadRules } from './thread-messages.js';

export interface SchedulerThreadsDeps {
  readonly state: StateStore;
  /** Starts a thread that runs a `SchedulerThread`; `undefined` if threads are not available. */
  readonly spawn: (() => SchedulerThreadPort) | undefined;
  /** Absent without placement rules. */
  readonly rules?: ThreadRules | undefined;
  /** Why threads cannot load the placement rules, if that is why there is no `spawn`. Logged at the start. */
  readonly ruleObstacle?: LogFields;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** An evaluation that a thread is processing. */
interface Work {
  readonly planner: Planner;
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

interface Thread {
  readonly port: SchedulerThreadPort;
  readonly feed: StateFeed;
  work: Work | undefined;
  /** Terminates the thread after the idle timeout. */
  idle: Timer | undefined;
  /** Terminates a thread with rules that computes for too long. */
  watchdog: Timer | undefined;
}

/** Idle threads are terminated because each holds a copy of the state. */
const IDLE_MS = 10 * 60_000;
/** By then, the broker has taken the evaluation back. */
const STUCK_MS = 60_000;
/** How long threads are not used after one could not load the rules. */
const UNUSABLE_MS = 10 * 60_000;

/**
 * Runs schedulers in threads to keep the server's event loop free, one thread for each evaluation in progress. If a
 * thread dies, only its evaluation fails, and another thread processes it again.
 */
export class SchedulerThreads implements Startable {
  readonly name = 'scheduler-threads';
  /** Starts before the workers, which start and stop with the work phase. */
  readonly phase: Phase = 'membership';
  readonly #deps: SchedulerThreadsDeps;
  readonly #threads = new Set<Thread>();
  #unlisten: (() => void) | undefined;
  #unusableUntilMs = Number.NEGATIVE_INFINITY;

  constructor(deps: SchedulerThreadsDeps) {
    this.#deps = deps;
  }

  /** Also false for a while after a thread could not load the placement rules. */
  get areAvailable(): boolean {
    return this.#deps.spawn !== undefined && this.#deps.clock.monotonic() >= this.#unusableUntilMs;
  }

  /** Number of running threads. */
  get count(): number {
    return this.#threads.size;
  }

  async start(): Promise<void> {
    const { state, ruleObstacle, logger } = this.#deps;
    if (ruleObstacle !== undefined) {
      logger.warn('scheduling on the main thread, because threads cannot load all placement rules', ruleObstacle);
    }
    this.#unlisten = state.onDidCommit((commit) => {
      if (this.#threads.size === 0) return;
      if (commit === undefined) {
        for (const { feed } of this.#threads) void feed.load(state.snapshot());
        return;
      }
      const message = { kind: 'commit', commit: schedulingCommit(commit) } as const;
      for (const { feed, work } of this.#threads) {
        if (work === undefined) feed.postWithNext(message);
        else feed.post(message);
      }
    });
  }

  async stop(): Promise<void> {
    this.#unlisten?.();
    await Promise.all([...this.#threads].map((thread) => this.#terminate(thread)));
  }

  /** Creates a scheduler of this type that runs in the threads. */
  schedulerOf(type: string): SchedulerContribution {
    return { type, process: (evaluation, planner, { signal }) => this.#process(evaluation, planner, signal) };
  }

  async #process(evaluation: Evaluation, planner: Planner, signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    const thread = this.#idleThread() ?? this.#spawn();
    const abort = (): void => thread.feed.post({ kind: 'abort', message: errorMessage(signal.reason) });
    signal.addEventListener('abort', abort, { once: true });
    try {
      await new Promise<void>((resolve, reject) => {
        thread.work = { planner, resolve, reject };
        thread.feed.post({ kind: 'process', evaluation, index: planner.state.index });
        this.#watch(thread);
      });
    } finally {
      signal.removeEventListener('abort', abort);
      thread.work = undefined;
      thread.watchdog?.cancel();
      if (this.#threads.has(thread)) {
        thread.idle = this.#deps.clock.setTimer(IDLE_MS, () => void this.#terminate(thread));
      }
    }
  }

  #idleThread(): Thread | undefined {
    for (const thread of this.#threads) {
      if (thread.work !== undefined) continue;
      thread.idle?.cancel();
      thread.idle = undefined;
      return thread;
    }
    return undefined;
  }

  #spawn(): Thread {
    const { spawn, rules, state, clock, logger } = this.#deps;
    if (spawn === undefined) throw new Error('scheduler threads are not available');
    const port = spawn();
    const feed = new StateFeed({ send: (message) => port.post(message), clock });
    const thread: Thread = { port, feed, work: undefined, idle: undefined, watchdog: undefined };
    port.onMessage((message) => {
      for (const record of message.records ?? []) this.#log(record);
      switch (message.kind) {
        case 'call':
          void this.#answer(thread, message.call, message.ask);
          return;
        case 'done':
          thread.work?.resolve();
          return;
        case 'failed':
          if (message.isUnusable === true) this.#giveUp(thread, message.message);
          else thread.work?.reject(new Error(message.message));
          return;
      }
    });
    port.onExit((reason) => {
      thread.idle?.cancel();
      feed.end();
      if (!this.#threads.delete(thread)) return;
      logger.error('scheduler thread exited', { reason });
      thread.work?.reject(new Error(`scheduler thread exited: ${reason}`));
    });
    if (rules !== undefined) feed.post({ kind: 'rules', rules });
    void feed.load(state.snapshot());
    this.#threads.add(thread);
    return thread;
  }

  async #answer(thread: Thread, call: number, ask: PlannerCall): Promise<void> {
    const { feed, work } = thread;
    if (work === undefined) return;
    thread.watchdog?.cancel();
    try {
      feed.post({ kind: 'answer', call, result: await callPlanner(work.planner, ask) });
    } catch (error) {
      feed.post({ kind: 'refused', call, message: errorMessage(error) });
    }
    if (thread.work === work) this.#watch(thread);
  }

  /** Only the end of its thread stops a rule that loops forever. */
  #watch(thread: Thread): void {
    const { rules, clock, logger } = this.#deps;
    if (rules === undefined) return;
    thread.watchdog?.cancel();
    thread.watchdog = clock.setTimer(STUCK_MS, () => {
      logger.error('terminating a scheduler thread that does not answer', { rules: rules.names.join(', ') });
      void this.#terminate(thread, 'the scheduler thread did not answer; a placement rule may hang');
    });
  }

  #giveUp(thread: Thread, error: string): void {
    const { rules, clock, logger } = this.#deps;
    this.#unusableUntilMs = clock.monotonic() + UNUSABLE_MS;
    logger.error('scheduling on the main thread, because a thread failed to load the placement rules', {
      extensions: rules?.extensions.map(({ name }) => name).join(', '),
      error,
    });
    void this.#terminate(thread, `the scheduler thread failed to load the placement rules: ${error}`);
  }

  #log({ level, name, message, fields }: ThreadRecord): void {
    const { logger } = this.#deps;
    (name === '' ? logger : logger.named(name))[level](message, fields);
  }

  async #terminate(thread: Thread, reason = 'the server is stopping'): Promise<void> {
    this.#threads.delete(thread);
    thread.idle?.cancel();
    thread.feed.end();
    thread.work?.reject(new Error(reason));
    await thread.port.end();
  }
}

async function callPlanner(planner: Planner, ask: PlannerCall): Promise<PlanResult | undefined> {
  if (ask.method === 'submitPlan') return (await planner.submitPlan(ask.plan)).result;
  await planner[ask.method](ask.evaluation);
  return undefined;
}
