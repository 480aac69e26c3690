import type { Allocation, TaskState } from '@steppe/domain';
import { allocationCause, openCheckEvents, RECOVERY_MS, SLOW_RESULT } from '@steppe/domain/internal';
import { isAhead } from '@steppe/runtime/internal';
import { explain, explainQuoting, withPrefix, type Explanation } from './health.js';

/** How an allocation that should run is doing. The reason is empty if nothing is wrong. */
export interface Condition extends Explanation {
  /** `shaky`: it runs, but has just restarted or has failed its deployment. `waiting`: for something that only a user can supply. */
  readonly state: 'up' | 'shaky' | 'starting' | 'waiting' | 'down';
  readonly task?: string;
  readonly sinceMs?: number;
  /** When time alone changes the condition. */
  readonly untilMs?: number;
}

/** Two failures within this time are a loop. */
const LOOP_GAP_MS = 15 * 60_000;
/** A task whose crashes are further apart than this serves between them, so it is not down while it runs. */
const SERVING_GAP_MS = 2 * RECOVERY_MS;
/** A loop has ended after twice the time between its last failures, but no sooner than this. */
const SETTLE_MS = 5 * 60_000;
/** An allocation that is pending for longer is stuck. */
const START_MS = 15 * 60_000;

const UP: Condition = { state: 'up', reason: '' };
const LATE: Condition = {
  state: 'shaky',
  ...explain('unhealthy', 'An allocation runs, but was not healthy during its deployment'),
};

/**
 * Since when each allocation is known to be up without any cause. Time cannot change that, and rows are immutable, so a
 * change to a large job examines only the rows that are new.
 */
const upSinceMs = new WeakMap<Allocation, number>();

/** @param isJudged - whether a deployment has yet to decide on its health, so that its checks may still fail */
export function conditionOf(allocation: Allocation, nowMs: number, isJudged: boolean): Condition {
  if (nowMs >= (upSinceMs.get(allocation) ?? Infinity)) return UP;
  const loop = restartLoop(allocation, nowMs);
  if (loop?.state === 'down') return loop;
  // The verdict of a deployment stays, but says nothing about the present once the tasks have started.
  const isLate = allocation.deploymentStatus?.healthy === false && hasStarted(allocation);
  const cause = allocationCause(isLate ? { ...allocation, deploymentStatus: undefined } : allocation, nowMs);
  const quiet = (): Condition => {
    const condition = quietCondition(allocation, nowMs);
    if (condition !== UP) return condition;
    return loop ?? (isLate && allocation.deploymentId !== '' ? LATE : UP);
  };
  if (cause === undefined) {
    const condition = quiet();
    if (condition === UP) upSinceMs.set(allocation, nowMs);
    return condition;
  }
  const { kind, task } = cause;
  const explanation = explainQuoting(cause);
  const state = allocation.taskStates[task];
  const isRunning = state?.state === 'running';
  if (kind === 'missing') {
    // A running task keeps its files, and no event says that the value is back.
    return isRunning ? quiet() : { state: 'waiting', ...explanation, task, sinceMs: allocation.createTimeMs };
  }
  const recoveredMs = isRunning ? state.startedAtMs + RECOVERY_MS : 0;
  const found = {
    ...explanation,
    task,
    sinceMs: state?.events.at(-1)?.timeMs ?? 0,
    ...(recoveredMs > nowMs && { untilMs: recoveredMs }),
  };
  if (kind === 'check' && isJudged) return { ...found, state: 'starting' };
  // The restart of an app's unhealthy instance names no check, which has events of its own while it still fails.
  const isHealed =
    kind === 'check' && !cause.check && openCheckEvents(state?.events ?? [], allocation.jobVersion).length === 0;
  const isServing = kind === 'exit' || kind === 'oom' || isHealed || cause.check?.result === SLOW_RESULT;
  return { ...found, state: isRunning && isServing ? 'shaky' : 'down' };
}

/** Whether an allocation runs, and with it every task that its deployment has found fault with. */
const hasStarted = ({ clientStatus, taskStates }: Allocation): boolean =>
  clientStatus === 'running' &&
  Object.values(taskStates).every(
    ({ state, events }) => state !== 'pending' || events.every(({ type }) => type !== 'Alloc Unhealthy'),
  );

/** The condition of an allocation whose own tasks show no problem. */
function quietCondition(allocation: Allocation, nowMs: number): Condition {
  const loop = rescheduleLoop(allocation, nowMs);
  if (loop !== undefined) return loop;
  const { clientStatus, createTimeMs, modifyTimeMs } = allocation;
  if (clientStatus !== 'pending') return UP;
  // A restart makes an old allocation pending again.
  const sinceMs = Math.max(createTimeMs, modifyTimeMs);
  return nowMs < sinceMs + START_MS
    ? { state: 'starting', reason: '', untilMs: sinceMs + START_MS }
    : {
        state: 'down',
        ...explain('pending', `An allocation has been pending for over ${START_MS / 60_000} minutes`),
        sinceMs,
      };
}

function rescheduleLoop(
  { clientStatus, deploymentStatus, rescheduleTracker }: Allocation,
  nowMs: number,
): Condition | undefined {
  const times = rescheduleTracker?.events.map(({ rescheduleTimeMs }) => rescheduleTimeMs) ?? [];
  const loop = loopOf(times, nowMs, {
    isRunning: clientStatus === 'running',
    isHealthy: deploymentStatus?.healthy === true,
  });
  if (loop === undefined) return undefined;
  const reason =
    loop.state === 'down'
      ? 'Its allocations keep failing and being replaced'
      : 'Its allocations kept failing, and the last replacement runs';
  return { ...loop, ...explain('restarts', reason) };
}

/** Finds a task that keeps crashing, even if it runs at this moment. */
function restartLoop(allocation: Allocation, nowMs: number): Condition | undefined {
  let recovered: Condition | undefined;
  for (const [task, state] of Object.entries(allocation.taskStates)) {
    if (state.restarts < 2 || state.state === 'dead') continue;
    const times = crashTimes(state);
    // The node's clock may be ahead, but no crash is later than its report.
    const aheadMs = Math.max(0, (times.at(-1) ?? 0) - allocation.modifyTimeMs);
    const hasServed = (times.at(-1) ?? 0) - (times.at(-2) ?? 0) > SERVING_GAP_MS;
    const loop = loopOf(
      times.map((timeMs) => timeMs - aheadMs),
      nowMs,
      // The verdict of a deployment may be older than the crashes.
      { isRunning: state.state === 'running', isHealthy: hasServed },
    );
    if (loop === undefined) continue;
    const alone = { ...allocation, taskStates: { [task]: state }, deploymentStatus: undefined };
    const crash = allocationCause(alone, state.startedAtMs);
    const lead = loop.state === 'down' ? 'Keeps restarting' : 'Kept restarting, and runs again';
    const explanation =
      crash === undefined ? explain('restarts', lead) : withPrefix(`${lead}: `, explainQuoting(crash));
    const condition = { ...loop, ...explanation, task };
    if (loop.state === 'down') return condition;
    recovered = condition;
  }
  return recovered;
}

/** Times of the restarts that no user, template or reboot has asked for. */
function crashTimes({ events }: TaskState): readonly number[] {
  const times: number[] = [];
  let isRequested = false;
  for (const { type, timeMs, displayMessage } of events) {
    if (type === 'Restart Signaled') isRequested = !displayMessage.startsWith('healthcheck: ');
    else if (type === 'Restarting' && !isRequested) times.push(timeMs);
    else if (type === 'Restarting' || type === 'Started') isRequested = false;
  }
  return times;
}

/** A loop is only `shaky` once the last attempt is healthy, or has clearly outlasted the one before. */
function loopOf(
  failureTimes: readonly number[],
  nowMs: number,
  { isRunning, isHealthy }: { readonly isRunning: boolean; readonly isHealthy: boolean },
): Omit<Condition, 'reason'> | undefined {
  const [last, before] = [failureTimes.at(-1), failureTimes.at(-2)];
  if (last === undefined || before === undefined || last - before > LOOP_GAP_MS) return undefined;
  const untilMs = last + Math.max(SETTLE_MS, 2 * (last - before));
  if (nowMs >= untilMs || isAhead(last, nowMs)) return undefined;
  const recoveredMs = last + Math.max(RECOVERY_MS, 2 * (last - before));
  if (isRunning && (isHealthy || nowMs >= recoveredMs)) return { state: 'shaky', sinceMs: before, untilMs };
  return { state: 'down', sinceMs: before, untilMs: isRunning ? recoveredMs : untilMs };
}
