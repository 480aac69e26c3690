import type { TaskState } from '@steppe/domain';
import { RUNNER_EVENTS, TASK_EVENTS, type UntimedEvent } from '../task-events.js';
import type { TaskExit } from '../drivers/task-driver.js';
import { decideRestart } from './restart-policy.js';
import type { Transition } from '../concurrency/state-machine.js';
import {
  hasProcess,
  isIdle,
  stopOf,
  type Run,
  type TaskEffect,
  type TaskInput,
  type TaskMachine,
  type TaskPhase,
  type TaskStop,
  type TaskTransitionContext,
} from './task-phase.js';

/** Number of latest events to keep. */
const MAX_EVENTS = 10;
/** Exit codes that engines report for a container that was killed by a host shutdown: unknown, SIGKILL, SIGTERM. */
const SHUTDOWN_CODES = new Set([-1, 255, 137, 143]);
const HALT: TaskStop = { goal: 'halt', isFailure: false, noShutdownDelay: false };

/** The lifecycle of a task, as a pure function. An input that does not apply in the current phase is ignored. */
export function taskTransition(
  machine: TaskMachine,
  input: TaskInput,
  context: TaskTransitionContext,
): Transition<TaskMachine, TaskEffect> {
  const step = new Step(machine, context);
  handle(step, input);
  if (step.phase.kind !== 'detached' && stopOf(step.phase) !== stopOf(machine.phase)) recordStop(step);
  return { state: step.machine, effects: step.effects };
}

/** Collects the result of one transition. */
class Step {
  machine: TaskMachine;
  readonly context: TaskTransitionContext;
  readonly effects: TaskEffect[] = [];

  constructor(machine: TaskMachine, context: TaskTransitionContext) {
    this.machine = machine;
    this.context = context;
  }

  get phase(): TaskPhase {
    return this.machine.phase;
  }

  get state(): TaskState {
    return this.machine.record.state;
  }

  set(part: Partial<TaskMachine>): void {
    this.machine = { ...this.machine, ...part };
  }

  enter(phase: TaskPhase, ...effects: readonly TaskEffect[]): void {
    this.set({ phase });
    this.effects.push(...effects);
  }

  change(part: Partial<TaskState>): void {
    this.set({ record: { ...this.machine.record, state: { ...this.state, ...part } } });
  }

  note(event: UntimedEvent): void {
    this.change({ events: [...this.state.events, { ...event, timeMs: this.context.nowMs }].slice(-MAX_EVENTS) });
    this.effects.push({ kind: 'log', event });
  }
}

function recordStop(step: Step): void {
  const { stop: _, ...record } = step.machine.record;
  const stop = stopOf(step.phase);
  if (stop === undefined) step.set({ record });
  else {
    const { goal, isFailure, noShutdownDelay } = stop;
    step.set({ record: { ...record, stop: { isKill: goal === 'kill', isFailure, noShutdownDelay } } });
  }
}

function handle(step: Step, input: TaskInput): void {
  if (input.kind === 'note') step.note(input.event);
  else if (input.kind === 'stop') requestStop(step, input.stop, input.cause);
  else if (input.kind === 'halt') requestStop(step, HALT, RUNNER_EVENTS.shuttingDown());
  else if (input.kind === 'detach') detach(step);
  else if (input.kind === 'rewind') rewind(step, input.cause, input.isUnconfirmed);
  else if (input.kind === 'exited') handleExit(step, input.exit);
  else if (!handleWhileRecovering(step, input) && !whileStarting(step, input)) handleWhileStopping(step, input);
}

/** @returns whether the input was handled */
function handleWhileRecovering(step: Step, input: TaskInput): boolean {
  const { phase } = step;
  if (phase.kind === 'unknown' && input.kind === 'recover') {
    step.enter({ ...phase, kind: 'recovering', afterReboot: input.afterReboot }, input);
  } else if (phase.kind === 'recovering' && input.kind === 'abortRecovery') step.effects.push({ kind: 'abort' });
  else if (phase.kind === 'recovering' && input.kind === 'found') {
    if (!input.isRecorded) recordRun(step, input.run);
    else if (!input.hasEnded && step.state.state !== 'running') step.change({ state: 'running' });
    if (input.hasEnded && phase.isDetaching !== true) step.enter({ ...phase, kind: 'reaping' });
    else run(step);
  } else if (phase.kind === 'recovering' && input.kind === 'notFound') {
    if (phase.isDetaching === true) step.enter({ kind: 'detached' }, { kind: 'release' });
    else lose(step);
  } else return false;
  return true;
}

/** @returns whether the input was handled */
function whileStarting(step: Step, input: TaskInput): boolean {
  const { phase } = step;
  const { kind } = phase;
  if (kind === 'backoff' && input.kind === 'timeout') step.enter({ ...phase, kind: 'waiting' });
  else if (kind === 'waiting' && input.kind === 'start') step.enter({ kind: 'preparing' }, { kind: 'prepare' });
  else if (kind === 'preparing' && input.kind === 'prepared') step.enter({ kind: 'starting' }, { kind: 'start' });
  else if (kind === 'starting' && input.kind === 'started') {
    recordRun(step, input.run);
    run(step);
  } else if (kind === 'starting' && input.kind === 'aborted') followRequest(step);
  else if ((kind === 'preparing' || kind === 'starting') && input.kind === 'notStarted') {
    step.note(input.event);
    if (input.effect === 'fail') die(step, { failed: true });
    else if (!followRequest(step)) applyPolicy(step, { isRecoverable: input.effect === 'retry' });
  } else return false;
  return true;
}

function handleWhileStopping(step: Step, input: TaskInput): void {
  const { phase } = step;
  const { shutdownDelayMs, isRouted } = step.context;
  if (phase.kind === 'delaying' && input.kind === 'timeout') kill(step, phase.stop);
  if ((phase.kind === 'withdrawing' || phase.kind === 'delaying') && input.kind === 'killNow') kill(step, phase.stop);
  if (phase.kind !== 'withdrawing' || input.kind !== 'withdrawn' || phase.stop.goal === 'halt') return;
  if ((shutdownDelayMs > 0 || isRouted) && !phase.stop.noShutdownDelay) {
    if (shutdownDelayMs > 0) step.note(TASK_EVENTS.waitingForDelay(shutdownDelayMs));
    step.enter(
      { kind: 'delaying', stop: phase.stop },
      { kind: 'setTimer', ms: shutdownDelayMs, awaitsIngress: isRouted },
    );
    return;
  }
  if (shutdownDelayMs > 0) step.note(TASK_EVENTS.skippingDelay(shutdownDelayMs));
  kill(step, phase.stop);
}

function recordRun(step: Step, { handle, notes = [] }: Run): void {
  const { record } = step.machine;
  step.set({
    record: {
      ...record,
      handle,
      hasAllowlist: true,
      ...(record.restarts && { restarts: { ...record.restarts, delayEndMs: 0 } }),
    },
  });
  step.change({ state: 'running', startedAtMs: step.context.nowMs });
  for (const text of notes) step.note(TASK_EVENTS.driverNote(text));
  step.note(TASK_EVENTS.started());
}

/** The task has a process now, so deferred requests can be executed. */
function run(step: Step): void {
  const { phase } = step;
  const stop = stopOf(phase);
  step.set({ phase: { kind: 'running' }, hasStarted: true });
  if (isDetaching(phase)) detach(step);
  else if (stop !== undefined) requestStop(step, stop);
  else step.effects.push({ kind: 'announce' });
}

function requestStop(step: Step, request: TaskStop, cause?: UntimedEvent): void {
  const { phase } = step;
  if (phase.kind === 'dead' || phase.kind === 'detached') return;
  const earlier = stopOf(phase);
  // Hooks may fail because of the shutdown, which must not fail the task.
  if (earlier?.goal === 'halt') return;
  if (request.goal !== 'kill' && (phase.kind === 'waiting' || earlier?.goal === 'kill')) return;
  const stop = merge(earlier, request);
  if (cause !== undefined) step.note(cause);
  const isNewKill = stop.goal === 'kill' && earlier?.goal !== 'kill' && hasProcess(phase);
  // The cause may have said so already.
  if (isNewKill && step.state.events.at(-1)?.type !== 'Killing') {
    step.note(TASK_EVENTS.killing(step.context.killTimeoutMs));
  }
  if (phase.kind === 'waiting' || phase.kind === 'preparing' || phase.kind === 'backoff') {
    step.effects.push({ kind: 'abort' });
    handleStopped(step, stop);
  } else if (phase.kind === 'running') step.enter({ kind: 'withdrawing', stop }, { kind: 'withdraw' });
  else if (phase.kind === 'delaying' && stop.noShutdownDelay) kill(step, stop);
  else if (hasProcess(phase)) step.enter({ ...phase, stop });
  else step.enter({ ...phase, stop }, { kind: 'abort' });
}

function merge(earlier: TaskStop | undefined, later: TaskStop): TaskStop {
  if (earlier === undefined) return later;
  const noShutdownDelay = earlier.noShutdownDelay || later.noShutdownDelay;
  if (earlier.goal !== later.goal) return { ...later, noShutdownDelay };
  // A requested restart bypasses the policy.
  const isFailure = later.goal === 'kill' ? earlier.isFailure || later.isFailure : earlier.isFailure && later.isFailure;
  return { ...later, isFailure, noShutdownDelay };
}

function kill(step: Step, stop: TaskStop): void {
  step.enter({ kind: 'killing', stop }, { kind: 'abort' }, { kind: 'kill' });
}

function handleExit(step: Step, exit: TaskExit): void {
  const { phase } = step;
  if (phase.kind !== 'reaping' && !hasProcess(phase)) return;
  const stop = stopOf(phase);
  step.note(TASK_EVENTS.terminated(exit));
  // The handle stays, so that the next agent finds out whether the task runs.
  if (exit.mayStillRun === true && stop?.goal === 'halt') return;
  forgetRun(step);
  step.effects.push({ kind: 'abort' }, { kind: 'withdraw' });
  // A restart could run a second copy in the same directory.
  if (exit.mayStillRun === true) return die(step, { failed: true });
  if (stop?.goal === 'kill' && hasProcess(phase)) step.note(TASK_EVENTS.killed());
  const afterReboot = phase.kind === 'reaping' && phase.afterReboot;
  if (stop !== undefined && (stop.goal === 'kill' || !afterReboot)) handleStopped(step, stop);
  else if (afterReboot && (stop !== undefined || endedByReboot(exit, step.context))) {
    step.note(TASK_EVENTS.restoreFailed());
    awaitConfirmation(step);
  } else if (succeeded(exit) && !step.context.restartsOnSuccess) die(step, { failed: false });
  else applyPolicy(step, { isRecoverable: true });
}

const succeeded = ({ exitCode, signal, reason }: TaskExit): boolean => exitCode === 0 && signal === 0 && reason === '';

/** A task that runs to completion may have succeeded or failed before the host went down. */
const endedByReboot = ({ exitCode, signal }: TaskExit, { restartsOnSuccess }: TaskTransitionContext): boolean =>
  restartsOnSuccess || signal !== 0 || SHUTDOWN_CODES.has(exitCode);

/** The driver knows neither a process nor an exit status. */
function lose(step: Step): void {
  const { handle, ...record } = step.machine.record;
  if (handle !== undefined) {
    // Not stored as `before`: if only the driver's lookup failed, the next start must adopt the run instead of killing
    // it.
    step.set({ record });
    step.note(TASK_EVENTS.restoreFailed());
  }
  const stop = stopOf(step.phase);
  if (stop?.goal === 'kill') handleStopped(step, stop);
  else awaitConfirmation(step);
}

function awaitConfirmation(step: Step): void {
  if (step.state.state !== 'pending') step.change({ state: 'pending' });
  const { nowMs, restartPolicy } = step.context;
  // Limited, because the clock may have been set back.
  const { attempts, intervalMs, delayMs } = restartPolicy;
  const maxMs = (step.machine.restarts.count > attempts ? intervalMs : delayMs) + delayMs;
  const ms = Math.min((step.machine.record.restarts?.delayEndMs ?? 0) - nowMs, maxMs);
  step.enter({ kind: ms > 0 ? 'backoff' : 'waiting', isUnconfirmed: true }, { kind: 'release' });
  if (ms > 0) step.effects.push({ kind: 'setTimer', ms });
}

function forgetRun(step: Step): void {
  const { handle, ...record } = step.machine.record;
  step.set({ record: handle === undefined ? record : { ...record, before: handle } });
}

/**
 * Executes the deferred request when there turns out to be no process.
 * @returns whether there was a request
 */
function followRequest(step: Step): boolean {
  const stop = stopOf(step.phase);
  if (isDetaching(step.phase)) step.enter({ kind: 'detached' }, { kind: 'release' });
  else if (stop === undefined) return false;
  else handleStopped(step, stop);
  return true;
}

function handleStopped(step: Step, { goal, isFailure }: TaskStop): void {
  if (goal === 'kill') die(step, { failed: isFailure });
  else if (goal === 'halt') awaitConfirmation(step);
  else if (isFailure) applyPolicy(step, { isRecoverable: true });
  else {
    countRestart(step, TASK_EVENTS.restarting(0, ''));
    step.enter({ kind: 'waiting', isUnconfirmed: false });
  }
}

function applyPolicy(step: Step, { isRecoverable }: { readonly isRecoverable: boolean }): void {
  const { restartPolicy: policy, nowMs, monotonicMs, random } = step.context;
  const decision = decideRestart(step.machine.restarts, { policy, isRecoverable, monotonicMs, random });
  if (decision.action === 'fail') {
    step.note(TASK_EVENTS.notRestarting(decision.reason));
    die(step, { failed: true });
    return;
  }
  const { count, intervalStartMs } = decision.restarts;
  const sinceMs = Math.round(nowMs - (monotonicMs - intervalStartMs));
  const stored = { count, sinceMs, delayEndMs: Math.round(nowMs + decision.delayMs) };
  step.set({ restarts: decision.restarts, record: { ...step.machine.record, restarts: stored } });
  countRestart(step, TASK_EVENTS.restarting(decision.delayMs, decision.reason));
  const isUnconfirmed = step.phase.kind === 'reaping' && step.phase.afterReboot;
  step.enter({ kind: 'backoff', isUnconfirmed }, { kind: 'setTimer', ms: decision.delayMs });
}

function countRestart(step: Step, event: UntimedEvent): void {
  const restarts = step.state.restarts + 1;
  step.change({ state: 'pending', failed: false, finishedAtMs: 0, restarts, lastRestartMs: step.context.nowMs });
  step.note(event);
}

function rewind(step: Step, cause: UntimedEvent, isUnconfirmed: boolean): void {
  if (step.phase.kind === 'dead') {
    step.note(cause);
    countRestart(step, TASK_EVENTS.restarting(0, ''));
    step.enter({ kind: 'waiting', isUnconfirmed });
  }
  if (isIdle(step.phase)) step.set({ hasStarted: false });
}

function die(step: Step, { failed }: { readonly failed: boolean }): void {
  step.change({ state: 'dead', failed, finishedAtMs: step.context.nowMs });
  step.enter({ kind: 'dead' }, { kind: 'release' });
}

function detach(step: Step): void {
  const { phase } = step;
  if (phase.kind === 'dead' || phase.kind === 'detached') return;
  // A start that can no longer be cancelled must store its handle for recovery.
  if (phase.kind === 'recovering' || phase.kind === 'starting') {
    step.enter({ ...phase, isDetaching: true }, { kind: 'abort' });
  } else step.enter({ kind: 'detached' }, { kind: 'abort' }, { kind: 'release' }, { kind: 'detach' });
}

const isDetaching = (phase: TaskPhase): boolean => 'isDetaching' in phase && phase.isDetaching;
