import { resourcesModule } from '@steppe/agent-core/internal';
import type { ContainerModule } from 'inversify';
import type { AnyResourceContract } from '../resource.js';
import { RESOURCE_CONTRACTS } from './list.js';

/** Binds the routes and errors of resources. A client agent has no handlers, and forwards the requests. */
export function contractsModule(contracts: readonly AnyResourceContract[] = RESOURCE_CONTRACTS): ContainerModule {
  return resourcesModule(contracts);
}
