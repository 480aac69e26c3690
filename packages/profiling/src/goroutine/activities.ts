import { BackgroundWork, eachInSteps, type Steps, type WorkKind } from '@steppe/runtime/internal';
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

/** More entries would hold up the event loop while they are formatted. */
const MAX_ENTRIES = 1_000;
const ABOVE_LIMIT = 'tasks above the limit of the registry';
/** Fewer samples of one place are counted as they are, because an estimate could make a single timer look like a leak. */
const SAMPLES_TO_ESTIMATE = 4;
/** The files of Node.js and V8, and those of `@steppe/runtime`, which only pass a call on. */
const [BUILT_IN, PLUMBING] = [/^node:|^$/, /@steppe\/runtime\/|packages\/runtime\/src\/(?:clock|lifecycle|waiting)\//];

/** Lists the threads, then the steps, which are the likely cause of a hang, and then the most numerous activities. */
export function* listActivities(workers: readonly ThreadStack[], sources: ActivitySources): Steps<Activity[]> {
  const threads = yield* threadsOf(workers, sources.positions);
  const work = merged([...(yield* listWork(sources.positions)), ...(yield* listTasks(sources.tasks))]);
  const others = [...(yield* work), ...(yield* listResources(sources))];
  const rank = ({ kind }: Activity): number => (kind === 'step' ? 0 : 1);
  others.sort((a, b) => rank(a) - rank(b) || b.count - a.count);
  const rest = others.splice(MAX_ENTRIES).reduce((sum, { count }) => sum + count, 0);
  return [...threads, ...others, ...unlisted(rest, '(other)')];
}

/** The frames of a stack, from the first one of the program's own code. */
export function ownFrames(frames: readonly Frame[]): readonly Frame[] {
  const loaded = frames.filter(({ file }) => !BUILT_IN.test(file));
  const first = loaded.find(({ file }) => !PLUMBING.test(file)) ?? loaded[0];
  return first === undefined ? [] : frames.slice(frames.indexOf(first));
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
  const { all, overflow } = BackgroundWork.list();
  const activities = unlisted(overflow, ABOVE_LIMIT);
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
  const activities = unlisted(tasks.overflow, ABOVE_LIMIT);
  for (const task of tasks.list()) {
    const { name, state, ageMs, origin } = task as Partial<ListedTask> & typeof task;
    yield;
    yield* loadInSteps(new Set(origin?.calls.map(({ url }) => url)));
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

const unlisted = (count: number, name: string): Activity[] =>
  count === 0 ? [] : [{ kind: 'task', state: 'unlisted', count, stack: [named(name)] }];

/** The samples of resources that one stack has created. */
interface Place extends Pick<Activity, 'state' | 'stack' | 'labels'> {
  readonly type: string | undefined;
  seen: number;
  weight: number;
}

/** The sampled timers and sockets by their origin, and all other resources of libuv by their type. */
function* listResources({ process, positions }: ActivitySources): Steps<Activity[]> {
  const unexplained = new Map<string | undefined, number>();
  yield* eachInSteps(process.activeResources(), (type) => unexplained.set(type, (unexplained.get(type) ?? 0) + 1));
  const activities: Activity[] = [];
  // Exact counts come first, because estimates are limited to what is left.
  const places = (yield* listPlaces(positions)).sort((a, b) => a.weight - a.seen - (b.weight - b.seen));
  for (const { type, seen, weight, ...place } of places) {
    const left = unexplained.get(type) ?? Number.POSITIVE_INFINITY;
    const count = seen < SAMPLES_TO_ESTIMATE ? seen : Math.max(seen, Math.min(weight, left));
    if (unexplained.has(type)) unexplained.set(type, left - count);
    activities.push({ ...place, kind: 'resource', count, isEstimate: weight > seen });
  }
  for (const [type, count] of unexplained) {
    if (count > 0) activities.push({ kind: 'libuv', state: 'waiting', count, stack: [named(`libuv.${type}`)] });
  }
  return activities;
}

function* listPlaces(positions: SourcePositions): Steps<Place[]> {
  const places = new Map<string, Place>();
  const stacks = new Map<readonly CallFrame[], { readonly stack: readonly Frame[]; readonly text: string }>();
  const listed = new Set<object>();
  // A socket that was opened again belongs to its newest sample.
  for (const { kind, resource: reference, calls, weight } of resourceSampler()?.samples.toReversed() ?? []) {
    yield;
    const resource = reference.deref();
    if (resource === undefined || listed.has(resource) || !kind.isOpen(resource)) continue;
    listed.add(resource);
    const stack = stacks.get(calls)?.stack ?? ownFrames(yield* framesOf(calls, positions));
    const text = stacks.get(calls)?.text ?? JSON.stringify(stack);
    stacks.set(calls, { stack, text });
    const add = (state: string, type: string | undefined, count: number, callback = ''): void => {
      if (stack.length === 0 || count === 0) return;
      const key = `${state} ${type} ${callback} ${text}`;
      const labels = callback === '' ? {} : { callback };
      const place = places.get(key) ?? { state, stack, labels, type, seen: 0, weight: 0 };
      places.set(key, place);
      place.seen += count;
      place.weight += count * (state === kind.state ? weight : 1);
    };
    const type = kind.activeType(resource);
    add(kind.state, type, 1, kind.callbackOf?.(resource));
    add('accepted connection', type === 'PipeWrap' ? type : 'TCPSocketWrap', kind.acceptedBy?.(resource) ?? 0);
  }
  return [...places.values()];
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
