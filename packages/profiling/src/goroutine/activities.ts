import { BackgroundWork, type Steps, type WorkKind } from '@steppe/runtime/internal';
import { OWN_THREAD } from '../inspector/inspector-session.js';
import type { ProcessFacts } from '../profiler/process-facts.js';
import { loadInSteps, type CallFrame, type SourcePositions } from '../stack/source-positions.js';
import type { Frame } from '../stack/stack-profile.js';
import type { ListedTask, TaskRegistry } from './task-registry.js';
import type { ThreadStack } from './thread-stacks.js';
import { resourceSampler } from './track-origins.js';

/** Ongoing activities that would be goroutines in Go, and have the same kind, state and stack. */
export interface Activity {
  readonly kind: 'thread' | WorkKind | 'resource' | 'libuv';
  readonly state: string;
  readonly stack: readonly Frame[];
  readonly count: number;
  readonly isEstimate?: boolean;
  /** The age of the oldest one. */
  readonly ageMs?: number;
  readonly labels?: Readonly<Record<string, string>>;
}

export interface ActivitySources {
  readonly tasks: TaskRegistry;
  readonly process: ProcessFacts;
  readonly positions: SourcePositions;
}

/** Fewer samples of one place are counted as they are, because an estimate could make a single timer look like a leak. */
const SAMPLES_TO_ESTIMATE = 4;
/** Frames that only pass a call on: those of Node.js and V8, and of the clock of `@steppe/runtime`. */
const PLUMBING = /^node:|^$|\/clock\/(?:system-)?clock\.[jt]s$/;

/** Lists the threads, then the steps, which are the likely cause of a hang, and then the most numerous activities. */
export function* listActivities(workers: readonly ThreadStack[], sources: ActivitySources): Steps<Activity[]> {
  const threads = yield* threadsOf(workers, sources.positions);
  const work = merged([...(yield* listWork(sources.positions)), ...(yield* listTasks(sources.tasks))]);
  const others = [...(yield* work), ...(yield* listResources(sources))];
  const rank = ({ kind }: Activity): number => (kind === 'step' ? 0 : 1);
  return [...threads, ...others.sort((a, b) => rank(a) - rank(b) || b.count - a.count)];
}

/** The frames of a stack, from the first one of the program's own code. */
export function ownFrames(frames: readonly Frame[]): readonly Frame[] {
  const first = frames.findIndex(({ file }) => !PLUMBING.test(file));
  return first === -1 ? [] : frames.slice(first);
}

const named = (functionName: string): Frame => ({ functionName, file: '', line: 0 });

function* framesOf(calls: readonly CallFrame[], positions: SourcePositions): Steps<Frame[]> {
  yield* loadInSteps(new Set(calls.map(({ url }) => url)));
  return calls.map((call) => positions.frameOf(call));
}

function* threadsOf(workers: readonly ThreadStack[], positions: SourcePositions): Steps<Activity[]> {
  const threads: Activity[] = [];
  const add = (thread: string, state: string, stack: readonly Frame[]): void => {
    const shown = stack.length === 0 ? [named(`${thread} event loop`)] : stack;
    threads.push({ kind: 'thread', state, count: 1, stack: shown, labels: { thread } });
  };
  // Like the goroutine that prints a dump, this thread is busy with the profile.
  add(OWN_THREAD, 'running', []);
  for (const { thread, calls } of workers) {
    const stack = yield* framesOf(calls ?? [], positions);
    add(thread, calls === undefined ? 'no answer' : stack.length === 0 ? 'idle' : 'running', stack);
  }
  return threads;
}

function* listWork(positions: SourcePositions): Steps<Activity[]> {
  const { all, unlisted } = BackgroundWork.list();
  const activities = unlistedTasks(unlisted);
  for (const { kind, name, state, ageMs, origin } of all) {
    yield;
    const frames = ownFrames(yield* framesOf(origin?.deref()?.calls ?? [], positions));
    // The frames of a step are where it waits, and those of a task where it was created.
    const stack = kind === 'step' ? [...frames, named(name)] : [named(name), ...frames];
    activities.push({ kind, state, count: 1, ageMs, stack, labels: { task: name } });
  }
  return activities;
}

function* listTasks(tasks: TaskRegistry): Steps<Activity[]> {
  const activities = unlistedTasks(tasks.overflow);
  for (const task of tasks.list()) {
    const { name, state, ageMs, origin } = task as Partial<ListedTask> & typeof task;
    yield* loadInSteps(origin?.calls.map(({ url }) => url) ?? []);
    activities.push({
      kind: 'task',
      state,
      count: 1,
      ageMs,
      stack: [named(name), ...task.site],
      labels: { task: name },
    });
  }
  return activities;
}

const unlistedTasks = (count: number): Activity[] =>
  count === 0
    ? []
    : [{ kind: 'task', state: 'unlisted', count, stack: [named('tasks above the limit of the registry')] }];

/** The samples of resources that one stack has created. */
interface Place extends Pick<Activity, 'state' | 'stack' | 'labels'> {
  readonly type: string | undefined;
  seen: number;
  weight: number;
}

/** The sampled timers and sockets by their origin, and all other resources of libuv by their type. */
function* listResources({ process, positions }: ActivitySources): Steps<Activity[]> {
  const unexplained = new Map<string | undefined, number>();
  for (const type of process.activeResources()) unexplained.set(type, (unexplained.get(type) ?? 0) + 1);
  const places = new Map<string, Place>();
  for (const { kind, resource, stack: origin, weight } of resourceSampler()?.open() ?? []) {
    const stack = ownFrames(yield* framesOf(origin.calls, positions));
    if (stack.length === 0) continue;
    const [type, callback = ''] = [kind.activeType(resource), kind.callbackOf?.(resource)];
    const key = JSON.stringify([kind.state, type, callback, stack]);
    const labels = callback === '' ? {} : { callback };
    const place = places.get(key) ?? { state: kind.state, stack, labels, type, seen: 0, weight: 0 };
    places.set(key, place);
    place.seen += 1;
    place.weight += weight;
  }
  const activities: Activity[] = [];
  for (const { type, seen, weight, ...place } of places.values()) {
    const left = unexplained.get(type) ?? Number.POSITIVE_INFINITY;
    const count = seen < SAMPLES_TO_ESTIMATE ? seen : Math.max(seen, Math.min(weight, left));
    if (unexplained.has(type)) unexplained.set(type, left - count);
    activities.push({ ...place, kind: 'resource', count, isEstimate: count > seen });
  }
  for (const [type, count] of unexplained) {
    if (count > 0) activities.push({ kind: 'libuv', state: 'waiting', count, stack: [named(`libuv.${type}`)] });
  }
  return activities;
}

function* merged(activities: readonly Activity[]): Steps<Activity[]> {
  const groups = new Map<string, Activity>();
  for (const activity of activities) {
    const key = JSON.stringify([activity.kind, activity.state, activity.stack]);
    const oldest = groups.get(key);
    groups.set(key, oldest === undefined ? activity : { ...oldest, count: oldest.count + activity.count });
    yield;
  }
  return [...groups.values()];
}
