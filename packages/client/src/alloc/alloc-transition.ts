import type { Transition } from '../concurrency/state-machine.js';
import {
  hasProcess,
  isIdle,
  isLaunching,
  isRecovering,
  stopOf,
  type TaskInput,
  type TaskStop,
} from '../task/task-phase.js';
import {
  canRestart,
  isHalting,
  pendingRestart,
  restartOf,
  type AllocEffect,
  type AllocInput,
  type AllocMachine,
  type AllocPhase,
  type AllocRestart,
  type AllocStop,
  type AllocTransitionContext,
  type TaskView,
} from './alloc-phase.js';
import { beforePoststop, isDead, nextToStop, ofKind, reasonToEnd, startable } from './lifecycle-order.js';
import { RUNNER_EVENTS, type UntimedEvent } from '../task-events.js';

/** Delay before `prepare` is retried for an allocation whose tasks are already running. */
const PREPARE_RETRY_MS = 30_000;
/** After a reboot, the services of the group are deregistered if its drivers take longer than this to find its tasks. */
const SLOW_RECOVERY_MS = 5_000;

/**
 * The lifecycle of an allocation, as a pure function. It handles the input, and then takes every step that the phases
 * of the tasks allow. After a request to a task, the next step waits for `tasksChanged`.
 */
export function allocTransition(
  machine: AllocMachine,
  input: AllocInput,
  context: AllocTransitionContext,
): Transition<AllocMachine, AllocEffect> {
  const step = new Step(machine, context);
  if (machine.phase.kind !== 'ended' && machine.phase.kind !== 'detached') {
    noticeEnd(step);
    handle(step, input);
    let before: AllocPhase | undefined;
    while (step.phase !== before && !step.hasRequests) {
      before = step.phase;
      advance(step);
    }
  }
  return { state: step.machine, effects: step.effects };
}

/** Collects the result of one transition. */
class Step {
  machine: AllocMachine;
  readonly context: AllocTransitionContext;
  readonly tasks: readonly TaskView[];
  readonly effects: AllocEffect[] = [];
  /** Whether the views of the tasks are outdated. */
  hasRequests = false;

  constructor(machine: AllocMachine, context: AllocTransitionContext) {
    this.machine = machine;
    this.context = context;
    this.tasks = context.tasks;
  }

  get phase(): AllocPhase {
    return this.machine.phase;
  }

  get hasProcesses(): boolean {
    return this.tasks.some(({ phase }) => hasProcess(phase));
  }

  get isRecovered(): boolean {
    return !this.tasks.some(({ phase }) => isRecovering(phase));
  }

  set(part: Partial<AllocMachine>): void {
    this.machine = { ...this.machine, ...part };
  }

  enter(phase: AllocPhase, ...effects: readonly AllocEffect[]): void {
    this.set({ phase });
    this.effects.push(...effects);
  }

  request(tasks: readonly TaskView[], input: TaskInput): void {
    for (const { name } of tasks) this.effects.push({ kind: 'task', name, input });
    this.hasRequests ||= tasks.length > 0;
  }
}

function noticeEnd(step: Step): void {
  const cause = step.machine.stop === undefined ? reasonToEnd(step.tasks) : undefined;
  if (cause !== undefined) orderStop(step, { cause, isFailure: false, noShutdownDelay: false, poststop: 'run' });
}

function handle(step: Step, input: AllocInput): void {
  const { phase } = step;
  switch (input.kind) {
    case 'start':
      if (phase.kind === 'new' && step.machine.stop === undefined) step.enter({ kind: 'waiting' }, { kind: 'wait' });
      break;
    case 'confirm':
      step.set({ isConfirmed: true });
      break;
    case 'stop':
      orderStop(step, input.stop);
      break;
    case 'restart':
      orderRestart(step, input.restart);
      break;
    case 'restartTask':
      restartTask(step, input);
      break;
    case 'halt':
      if (phase.kind !== 'releasing' && !isHalting(phase)) halt(step);
      break;
    case 'detach':
      step.set({ unfinishedRestart: pendingRestart(step.machine) });
      step.enter({ kind: 'detached' }, { kind: 'abort' }, { kind: 'cancelTimer' });
      step.request(step.tasks, { kind: 'detach' });
      step.effects.push({ kind: 'detach' });
      break;
    case 'failed':
      if (phase.kind === input.during) handleFailed(step, input.event);
      break;
    default:
      handleCompleted(step, input.kind);
  }
}

function handleCompleted(step: Step, result: AllocInput['kind']): void {
  const { phase } = step;
  if (phase.kind === 'waiting' && result === 'admitted') step.enter({ kind: 'preparing' }, { kind: 'prepare' });
  else if (phase.kind === 'preparing' && result === 'prepared') recover(step, { isPrepared: true });
  else if (phase.kind === 'recovering' && result === 'timeout')
    step.enter({ ...phase, isPrepared: false }, { kind: 'withdraw' });
  else if (phase.kind === 'running' && result === 'timeout') step.enter({ kind: 'preparing' }, { kind: 'prepare' });
  else if (phase.kind === 'withdrawing' && result === 'withdrawn') delay(step, phase.restart);
  else if (phase.kind === 'delaying' && result === 'timeout') stopTasks(step);
  else if (phase.kind === 'poststop' && result === 'timeout') {
    const cause = RUNNER_EVENTS.poststopLimit(step.context.poststopLimitMs);
    orderStop(step, { cause, isFailure: false, noShutdownDelay: false, poststop: 'skip' });
  } else if (phase.kind === 'releasing' && result === 'released') step.enter({ kind: 'ended' });
}

/** Takes the next step that needs no input. */
function advance(step: Step): void {
  const { phase, stop, unfinishedRestart } = step.machine;
  if (phase.kind === 'halting') advanceHalt(step);
  else if (phase.kind === 'recovering' && step.isRecovered) handleRecovered(step, phase.isPrepared);
  else if (phase.kind === 'delaying' && (stop?.noShutdownDelay === true || !step.hasProcesses)) stopTasks(step);
  else if (stop !== undefined) advanceStop(step, stop);
  else if (phase.kind === 'running' && unfinishedRestart !== undefined) {
    step.set({ unfinishedRestart: undefined });
    withdraw(step, { restart: unfinishedRestart });
  } else if (phase.kind === 'running') startTasks(step, startable(step.tasks));
  else if (phase.kind === 'restarting') advanceRestart(step, phase.restart, phase.tasks);
}

function handleFailed(step: Step, cause: UntimedEvent): void {
  // A failed hook is no reason to kill running tasks.
  if (step.isRecovered && !step.hasProcesses && step.machine.stop === undefined) {
    orderStop(step, { cause, isFailure: true, noShutdownDelay: true, poststop: 'skip' });
  }
  recover(step, { isPrepared: false });
}

function recover(step: Step, { isPrepared }: { readonly isPrepared: boolean }): void {
  if (step.isRecovered) {
    run(step, { isPrepared });
    return;
  }
  step.enter({ kind: 'recovering', isPrepared });
  const unknown = step.tasks.filter(({ phase }) => phase.kind === 'unknown');
  step.request(unknown, { kind: 'recover', afterReboot: step.machine.isRebooted });
  if (step.machine.stop !== undefined) step.request(unknown, { kind: 'abortRecovery' });
  else if (step.machine.isRebooted) step.effects.push({ kind: 'setTimer', ms: SLOW_RECOVERY_MS });
}

function handleRecovered(step: Step, isPrepared: boolean): void {
  const isStartingOver = !step.hasProcesses && step.machine.stop === undefined;
  if (isStartingOver && step.machine.isRebooted) {
    // The reboot may have wiped the results of these tasks, such as files in `secrets`.
    const poststart = ofKind(step.tasks, 'main').every(isDead)
      ? []
      : ofKind(step.tasks, 'poststart', 'poststart sidecar');
    const done = [...ofKind(step.tasks, 'prestart', 'prestart sidecar'), ...poststart].filter(isDead);
    step.request(done, { kind: 'rewind', cause: RUNNER_EVENTS.rebooted(), isUnconfirmed: true });
  }
  step.set({ isRebooted: false });
  step.effects.push({ kind: 'cancelTimer' }, { kind: 'recordBoot' });
  // Leftovers of the previous tasks, such as their containers, may have caused the failure.
  if (isStartingOver && !isPrepared) step.enter({ kind: 'waiting' }, { kind: 'wait' });
  else run(step, { isPrepared });
}

function run(step: Step, { isPrepared }: { readonly isPrepared: boolean }): void {
  step.enter({ kind: 'running' });
  if (!isPrepared) step.effects.push({ kind: 'setTimer', ms: PREPARE_RETRY_MS });
}

function withdraw(step: Step, order: { readonly restart?: AllocRestart } = {}): void {
  step.enter({ kind: 'withdrawing', ...order }, { kind: 'cancelTimer' }, { kind: 'withdraw' });
}

/** The only place where tasks are started. */
function startTasks(step: Step, tasks: readonly TaskView[]): void {
  // A stopping allocation cannot overlap with its replacement for long, and may never be confirmed.
  const isWanted = step.machine.isConfirmed || step.machine.stop !== undefined;
  const waiting = tasks.filter(({ phase }) => phase.kind === 'waiting' && (isWanted || !phase.isUnconfirmed));
  step.request(waiting, { kind: 'start' });
}

function restartTask(step: Step, { name, cause, isFailure }: Extract<AllocInput, { kind: 'restartTask' }>): void {
  if (isHalting(step.phase)) return;
  // The task is about to be stopped anyway, and must not cut the group's shutdown delay short.
  const { phase } = step;
  const isSpared = restartOf(phase)?.only?.has(name) === false;
  if (!isSpared && (phase.kind === 'withdrawing' || phase.kind === 'delaying' || phase.kind === 'killing')) return;
  const tasks = step.tasks.filter((task) => task.name === name && task.phase.kind === 'running');
  step.request(tasks, { kind: 'stop', stop: { goal: 'restart', isFailure, noShutdownDelay: false }, cause });
}

function orderRestart(step: Step, later: AllocRestart): void {
  if (!canRestart(step.machine)) return;
  const { phase } = step;
  const order = mergeRestarts(restartOf(phase), later);
  if (order === undefined) return;
  if (phase.kind === 'withdrawing' || phase.kind === 'delaying') step.enter({ ...phase, restart: order });
  else if (phase.kind === 'restarting') restartTasks(step, order, phase.tasks);
  else if (order.allTasks || step.hasProcesses) withdraw(step, { restart: order });
}

/** @returns `undefined` if the earlier restart covers the later one */
function mergeRestarts(earlier: AllocRestart | undefined, later: AllocRestart): AllocRestart | undefined {
  if (earlier === undefined) return later;
  const { only } = earlier;
  if (only === undefined) return later.isFailure || earlier.allTasks || later.only !== undefined ? undefined : later;
  if (later.only === undefined) return later;
  const added = [...later.only].filter(([name]) => !only.has(name));
  return added.length === 0 ? undefined : { ...earlier, only: new Map([...only, ...added]) };
}

function orderStop(step: Step, order: AllocStop): void {
  const { phase, stop: earlier } = step.machine;
  const stop = earlier === undefined ? order : merge(earlier, order);
  step.set({ stop });
  if (phase.kind === 'waiting' || phase.kind === 'preparing') step.effects.push({ kind: 'abort' });
  if (phase.kind === 'recovering') step.request(step.tasks, { kind: 'abortRecovery' });
  if (phase.kind === 'withdrawing' || phase.kind === 'delaying') step.enter({ kind: phase.kind });
  if (phase.kind === 'poststop' && earlier?.poststop === 'run') limitPoststop(step, phase.sinceMs);
}

const POSTSTOP_STRICTNESS = { run: 0, limit: 1, skip: 2 } as const;

function merge(earlier: AllocStop, later: AllocStop): AllocStop {
  const isStricter = POSTSTOP_STRICTNESS[later.poststop] > POSTSTOP_STRICTNESS[earlier.poststop];
  return {
    cause: isStricter ? (later.cause ?? earlier.cause) : earlier.cause,
    isFailure: earlier.isFailure,
    noShutdownDelay: earlier.noShutdownDelay || later.noShutdownDelay,
    poststop: isStricter ? later.poststop : earlier.poststop,
  };
}

function delay(step: Step, restart: AllocRestart | undefined): void {
  const { shutdownDelayMs: ms, isRouted } = step.context;
  step.enter(restart === undefined ? { kind: 'delaying' } : { kind: 'delaying', restart });
  if (ms > 0 || isRouted) step.effects.push({ kind: 'setTimer', ms, awaitsIngress: isRouted });
  else stopTasks(step);
}

/** The shutdown delay is over. */
function stopTasks(step: Step): void {
  const restart = restartOf(step.phase);
  step.effects.push({ kind: 'cancelTimer' });
  if (restart === undefined) step.enter({ kind: 'killing' }, { kind: 'killing' });
  else restartTasks(step, restart, []);
}

function restartTasks(step: Step, restart: AllocRestart, earlier: readonly string[]): void {
  const { allTasks, cause, only } = restart;
  const tasks = beforePoststop(step.tasks).filter(
    ({ name, phase }) => (only?.has(name) ?? true) && (allTasks || hasProcess(phase) || isLaunching(phase)),
  );
  step.enter({ kind: 'restarting', restart, tasks: [...earlier, ...tasks.map(({ name }) => name)] });
  // A task that has not run yet only goes back to its place in the order.
  const unstarted = tasks.filter(({ phase }) => !hasProcess(phase));
  step.request(unstarted, { kind: 'stop', stop: { goal: 'restart', isFailure: false, noShutdownDelay: false }, cause });
}

function advanceRestart(step: Step, { cause, isFailure, only }: AllocRestart, names: readonly string[]): void {
  const included = new Set(names);
  const tasks = step.tasks.filter(({ name }) => included.has(name));
  const active = tasks.filter((task) => !isIdle(task.phase) && !isDead(task));
  const next = nextToStop(active).filter(({ phase }) => phase.kind === 'running');
  const stop: TaskStop = { goal: 'restart', isFailure, noShutdownDelay: false };
  for (const task of next) step.request([task], { kind: 'stop', stop, cause: only?.get(task.name) ?? cause });
  if (active.length > 0) return;
  step.request(tasks, { kind: 'rewind', cause, isUnconfirmed: false });
  step.enter({ kind: 'preparing' }, { kind: 'prepare' });
}

function advanceStop(step: Step, stop: AllocStop): void {
  const { phase, tasks } = step;
  switch (phase.kind) {
    case 'new':
    case 'waiting':
      // Poststop tasks need their directories. The aborted preparation creates nothing else.
      if (!step.isRecovered && tasks.some(({ hasRun }) => hasRun)) {
        step.enter({ kind: 'preparing' }, { kind: 'prepare' }, { kind: 'abort' });
      } else recover(step, { isPrepared: false });
      break;
    case 'running':
      withdraw(step);
      break;
    case 'restarting':
      step.enter({ kind: 'killing' }, { kind: 'killing' });
      break;
    case 'withdrawing':
    case 'delaying':
      killTasks(step, idleTasks(tasks, stop), stop);
      break;
    case 'killing':
      advanceKilling(step, stop);
      break;
    case 'poststop':
      advancePoststop(step, stop);
      break;
    default:
  }
}

/** Tasks without a process skip the delay and the stop order, so that none starts after the stop request. */
const idleTasks = (tasks: readonly TaskView[], { poststop }: AllocStop): readonly TaskView[] =>
  (poststop === 'skip' ? tasks : beforePoststop(tasks)).filter(({ phase }) => isIdle(phase) || isLaunching(phase));

function advanceKilling(step: Step, stop: AllocStop): void {
  const next = nextToStop(step.tasks);
  killTasks(step, [...new Set([...next, ...idleTasks(step.tasks, stop)])], stop);
  if (next.length > 0) return;
  step.enter({ kind: 'poststop', sinceMs: step.context.monotonicMs });
  limitPoststop(step, step.context.monotonicMs);
}

function limitPoststop(step: Step, sinceMs: number): void {
  if (step.machine.stop?.poststop !== 'limit') return;
  const { poststopLimitMs, monotonicMs } = step.context;
  step.effects.push({ kind: 'setTimer', ms: Math.max(0, sinceMs + poststopLimitMs - monotonicMs) });
}

function advancePoststop(step: Step, stop: AllocStop): void {
  const left = step.tasks.filter((task) => !isDead(task));
  if (left.length === 0) step.enter({ kind: 'releasing' }, { kind: 'cancelTimer' }, { kind: 'release' });
  else if (stop.poststop === 'skip') killTasks(step, left, stop);
  // If no task has run, there is nothing to clean up.
  else if (!step.tasks.some(({ hasRun }) => hasRun)) killTasks(step, left, { ...stop, cause: undefined });
  else startTasks(step, left);
}

function killTasks(step: Step, tasks: readonly TaskView[], { cause, isFailure, noShutdownDelay }: AllocStop): void {
  const stop: TaskStop = { goal: 'kill', isFailure, noShutdownDelay };
  for (const task of tasks) {
    const earlier = stopOf(task.phase);
    if (earlier?.goal !== 'kill') step.request([task], { kind: 'stop', stop, cause });
    else if (noShutdownDelay && !earlier.noShutdownDelay) step.request([task], { kind: 'stop', stop });
  }
}

/** Waits for nothing but the tasks: the servers may be gone, and jobs must not hold up the machine with their delays. */
function halt(step: Step): void {
  step.enter({ kind: 'halting' }, { kind: 'abort' }, { kind: 'cancelTimer' }, { kind: 'withdraw' });
  const recovering = step.tasks.filter(({ phase }) => isRecovering(phase));
  step.request(recovering, { kind: 'recover', afterReboot: step.machine.isRebooted });
  step.request(recovering, { kind: 'abortRecovery' });
}

function advanceHalt(step: Step): void {
  const active = step.tasks.filter(({ phase }) => hasProcess(phase) || isLaunching(phase));
  // All at once, because a task may exit as soon as one that it depends on has.
  const unaware = active.filter(({ phase }) => (stopOf(phase)?.goal ?? 'restart') === 'restart');
  step.request(unaware, { kind: 'halt' });
  if (unaware.length > 0 || !step.isRecovered) return;
  if (active.length === 0) step.enter({ kind: 'halted' });
  const next = beforePoststop(active).length > 0 ? nextToStop(active) : active;
  const unsignaled = next.filter(({ phase }) => phase.kind === 'withdrawing' || phase.kind === 'delaying');
  step.request(unsignaled, { kind: 'killNow' });
}
