import { silentLogger, SystemClock, type Clock, type Logger, type Startable } from '@steppe/runtime';
import { ContentionProfile } from '../contention/contention-profile.js';
import { GoroutineProfile } from '../goroutine/goroutine-profile.js';
import { TaskRegistryImpl, type TaskRegistry } from '../goroutine/task-registry.js';
import { HeapProfile } from '../heap/heap-profile.js';
import { HeapSampler } from '../heap/heap-sampler.js';
import { ProfileHistory } from '../history/profile-history.js';
import { SourcePositions } from '../stack/source-positions.js';
import { StallWatch } from '../stall/stall-watch.js';
import { ThreadcreateProfile } from '../threads/threadcreate-profile.js';
import { factsOf, type ProcessFacts } from './process-facts.js';
import { assembleProfiler } from './assemble-profiler.js';
import type { ProfileContribution } from './profile-contribution.js';
import { checkProfilerOptions, type ProfilerOptions } from './profiler-options.js';
import type { Profiler } from './profiler.js';

export const BUILT_IN_PROFILES = ['goroutine', 'heap', 'allocs', 'threadcreate', 'block', 'mutex'] as const;

/** The parts of a profiler. Each has a token in a container, so that a program can replace it. */
export interface Parts extends Readonly<Record<(typeof BUILT_IN_PROFILES)[number], ProfileContribution>> {
  readonly positions: SourcePositions;
  readonly tasks: TaskRegistry;
  readonly sampler: HeapSampler;
  readonly history: ProfileHistory;
  readonly stalls: StallWatch;
  readonly profiler: Profiler;
}

/** What a program or its container gives to a profiler. */
interface Surroundings {
  readonly options: ProfilerOptions;
  readonly clock: Clock;
  /** The clock of continuous work. By default, its timers do not keep the process alive. */
  readonly backgroundClock: Clock;
  readonly logger: Logger;
  readonly process: ProcessFacts;
  readonly profiles: readonly ProfileContribution[];
}

/** A part is created when it is first read, so a recipe must read only what it needs. */
export type Supply = Parts & Surroundings;

/** How each part is created, for `createProfiler` and `profilingModule` alike. */
export const RECIPES: { readonly [Name in keyof Parts]: (supply: Supply) => Parts[Name] } = {
  positions: ({ options }) => new SourcePositions(options),
  tasks: ({ clock, positions }) => new TaskRegistryImpl({}, { clock, positions }),
  sampler: ({ clock, logger }) => new HeapSampler({ clock, logger }),
  history: ({ options, backgroundClock: clock, logger, positions }) =>
    new ProfileHistory(options, { clock, logger, positions }),
  stalls: ({ options, logger, positions }) => new StallWatch(options, { logger, positions }),
  goroutine: ({ tasks, process, positions, clock }) => new GoroutineProfile({ tasks, process, positions, clock }),
  heap: ({ sampler, process, positions, clock }) => new HeapProfile('heap', { sampler, process, positions, clock }),
  allocs: ({ sampler, process, positions, clock }) => new HeapProfile('allocs', { sampler, process, positions, clock }),
  threadcreate: ({ process, clock }) => new ThreadcreateProfile({ process, clock }),
  block: ({ clock, stalls }) => new ContentionProfile('block', { clock, contentions: stalls }),
  mutex: ({ clock }) => new ContentionProfile('mutex', { clock }),
  profiler: (supply) => assembleProfiler(supply, monitorsOf(supply), () => supply.profiler),
};

/** The parts that run from the start of a profiler until it is closed. */
const monitorsOf = ({ sampler, history, stalls }: Parts): readonly Startable[] => [sampler, history, stalls];

export async function startMonitors(parts: Parts): Promise<void> {
  const { signal } = new AbortController();
  await Promise.all(monitorsOf(parts).map((monitor) => monitor.start({ signal })));
}

/** What a container provides. A value in the options wins over its `clock` and `logger`. */
export interface Bindings {
  readonly clock?: Clock | undefined;
  readonly logger?: Logger;
  readonly process?: ProcessFacts | undefined;
  readonly part?: (name: keyof Parts) => unknown;
  readonly profiles?: () => readonly ProfileContribution[];
}

/** @throws TypeError or RangeError for an unknown or invalid option */
export function createSupply(options: ProfilerOptions, bound: Bindings = {}): Supply {
  checkProfilerOptions(options);
  const { clock = bound.clock, logger = bound.logger ?? silentLogger, profiles: own = [] } = options;
  const supply: Supply = {
    options,
    logger,
    clock: clock ?? new SystemClock(),
    backgroundClock: clock ?? new SystemClock({ keepsAlive: false }),
    process: bound.process ?? factsOf(process),
    get profiles(): readonly ProfileContribution[] {
      const others = bound.profiles?.() ?? BUILT_IN_PROFILES.map((name) => supply[name]);
      return [...others.filter(({ name }) => !own.some((profile) => profile.name === name)), ...own];
    },
  } satisfies Surroundings as Supply;
  for (const name of Object.keys(RECIPES) as (keyof Parts)[]) {
    let part: unknown;
    Object.defineProperty(supply, name, { get: () => (part ??= bound.part?.(name) ?? RECIPES[name](supply)) });
  }
  return supply;
}
