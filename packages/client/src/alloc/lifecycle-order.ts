import type { TaskView } from './alloc-phase.js';
import { TASK_EVENTS, type UntimedEvent } from '../task-events.js';
import type { TaskKind } from '../task/task-lifecycle.js';

type Tasks = readonly TaskView[];

export const isDead = ({ phase }: TaskView): boolean => phase.kind === 'dead';

export const ofKind = (tasks: Tasks, ...kinds: readonly TaskKind[]): Tasks =>
  tasks.filter(({ kind }) => kinds.includes(kind));

export const beforePoststop = (tasks: Tasks): Tasks => tasks.filter(({ kind }) => kind !== 'poststop');

const haveStarted = (tasks: Tasks): boolean => tasks.every((task) => task.hasStarted || isDead(task));

/** The tasks that the lifecycle order allows to start. */
export function startable(tasks: Tasks): Tasks {
  const isPrestartDone = ofKind(tasks, 'prestart').every(isDead) && haveStarted(ofKind(tasks, 'prestart sidecar'));
  if (!isPrestartDone) return ofKind(tasks, 'prestart', 'prestart sidecar');
  return haveStarted(ofKind(tasks, 'main')) ? beforePoststop(tasks) : ofKind(tasks, 'prestart sidecar', 'main');
}

/** The tasks to stop now: the leader first, sidecars last. Empty when only poststop tasks are left. */
export function nextToStop(tasks: Tasks): Tasks {
  const alive = beforePoststop(tasks).filter((task) => !isDead(task));
  const waves = [alive.filter(({ isLeader }) => isLeader), ofKind(alive, 'prestart', 'main', 'poststart'), alive];
  return waves.find((wave) => wave.length > 0) ?? [];
}

/** Why the other tasks have to stop; `undefined` if they keep running. */
export function reasonToEnd(tasks: Tasks): UntimedEvent | undefined {
  const failed = tasks.find(({ hasFailed }) => hasFailed);
  if (failed !== undefined) return TASK_EVENTS.siblingFailed(failed.name);
  if (tasks.some((task) => task.isLeader && isDead(task))) return TASK_EVENTS.leaderDead();
  return ofKind(tasks, 'prestart', 'main', 'poststart').every(isDead) ? TASK_EVENTS.mainDead() : undefined;
}
