import { AllocationHook, ContainerModule, provide, type AllocHookContext, type AttachedHook } from '@steppe/extension';

/** Sets `CACHE_ADDRESS` in every task, from the node metadata `rack_cache`. */
class RackCache implements AllocationHook {
  readonly name = 'rack_cache';

  attach(allocation: AllocHookContext): AttachedHook | undefined {
    const address = allocation.current().node.meta['rack_cache'];
    if (address === undefined) return undefined;
    return { forTask: () => ({ prepare: async () => ({ CACHE_ADDRESS: address }) }) };
  }
}

export const rackCacheModule = new ContainerModule(({ bind }) => {
  provide(bind(AllocationHook), {}, () => new RackCache());
});
