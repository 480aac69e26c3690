import { AllocationHook } from '@steppe/client/di';
import { CsiService } from '@steppe/client/internal';
import { Clock, namedLogger, provide } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { pluginHook, volumeHook } from '../service/hooks.js';
import { LazyCsiService } from '../service/lazy-csi-service.js';

/** Binds the CSI plugins and volumes of a node. Their code loads when the node first uses one. */
export const csiModule = new ContainerModule(({ bind }) => {
  provide(
    bind(LazyCsiService),
    { clock: Clock, logger: namedLogger('client.csi') },
    (deps) => new LazyCsiService(deps),
  );
  bind(CsiService).toService(LazyCsiService);
  provide(bind(AllocationHook), { service: LazyCsiService }, ({ service }) => pluginHook(service));
  provide(bind(AllocationHook), { service: LazyCsiService }, ({ service }) => volumeHook(service));
});
