import { Clock, many, namedLogger, optional, provide, Startable, token } from '@steppe/runtime/di';
import { ContainerModule, type ServiceIdentifier } from 'inversify';
import {
  BUILT_IN_PROFILES,
  createSupply,
  RECIPES,
  startMonitors,
  type Bindings,
  type Parts,
  type Supply,
} from '../profiler/profiler-parts.js';
import * as tokens from './tokens.js';

/** The token from which the other parts get a part, and the token of the built-in part if a program can wrap it. */
const TOKENS: { readonly [Name in keyof Parts]: readonly [ServiceIdentifier, ServiceIdentifier?] } = {
  positions: [tokens.SourcePositions],
  tasks: [tokens.TaskRegistry, tokens.DefaultTaskRegistry],
  sampler: [tokens.HeapSampler],
  history: [tokens.ProfileHistory],
  stalls: [tokens.StallWatch],
  goroutine: [tokens.GoroutineProfile],
  heap: [tokens.HeapProfile],
  allocs: [tokens.AllocsProfile],
  threadcreate: [tokens.ThreadcreateProfile],
  block: [tokens.BlockProfile],
  mutex: [tokens.MutexProfile],
  profiler: [tokens.Profiler, tokens.DefaultProfiler],
};

const Bound = token<Bindings & { readonly options: tokens.ProfilerOptions | undefined }>('@steppe/profiling/Bound');
const Profiles = token<readonly tokens.ProfileContribution[]>('@steppe/profiling/Profiles');
const PartSupply = token<Supply>('@steppe/profiling/PartSupply');

/** Binds the profiler of `createProfiler`, and each of its parts. The binding of `ProfilerOptions` is optional. */
export const profilingModule = new ContainerModule(({ bind }) => {
  const bound = {
    options: optional(tokens.ProfilerOptions),
    clock: optional(Clock),
    logger: namedLogger('agent.profiling'),
    process: optional(tokens.ProcessFacts),
  };
  provide(bind(Bound), bound, (values) => values);
  provide(bind(Profiles), { profiles: many(tokens.ProfileContribution) }, ({ profiles }) => profiles);
  bind(PartSupply)
    .toDynamicValue((context) => {
      const { options = {}, ...values } = context.get(Bound);
      const part = (name: keyof Parts): unknown => context.get(TOKENS[name][0]);
      return createSupply(options, { ...values, part, profiles: () => context.get(Profiles) });
    })
    .inSingletonScope();

  for (const name of Object.keys(TOKENS) as (keyof Parts)[]) {
    const [service, builtIn = service] = TOKENS[name];
    provide(bind(builtIn), { supply: PartSupply }, ({ supply }) => RECIPES[name](supply));
    if (builtIn !== service) bind(service).toService(builtIn);
  }
  for (const name of BUILT_IN_PROFILES) bind<unknown>(tokens.ProfileContribution).toService(TOKENS[name][0]);

  provide(bind(Startable), { supply: PartSupply, profiler: tokens.DefaultProfiler }, ({ supply, profiler }) => ({
    name: 'profiler',
    phase: 'storage',
    start: () => startMonitors(supply),
    stop: () => profiler.close(),
  }));
});
