import { ContainerModule } from 'inversify';

/** One module that loads several synchronous ones, in order. */
export function combineModules(modules: readonly ContainerModule[]): ContainerModule {
  return new ContainerModule((options) => {
    for (const module of modules) void module.load(options);
  });
}
