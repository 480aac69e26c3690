import { provide } from '@steppe/runtime/di';
import { StateStore } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
import { LoadStateSource } from './tokens.js';

/** Makes DNS read services from the agent's own state. Needs the server role. */
export const dnsStateModule = new ContainerModule(({ bind }) => {
  provide(bind(LoadStateSource), { state: StateStore }, ({ state }) => async () => {
    const { StateSource } = await import('../catalog/state-source.js');
    return new StateSource(state);
  });
});
