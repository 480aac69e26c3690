import { combineModules } from '@steppe/agent-core/internal';
import { contractsModule, RESOURCE_CONTRACTS } from '@steppe/region-api/contracts';
import type { ContainerModule } from 'inversify';

const OF_ROLES = new Set(['members', 'nodes', 'root-keys', 'schedulers', 'servers', 'snapshots', 'unimplemented']);

const contractsWhere = (isIncluded: (name: string) => boolean): ContainerModule =>
  contractsModule(RESOURCE_CONTRACTS.filter(({ name }) => isIncluded(name)));

/** @deprecated Use `contractsModule()`, which replaces all three modules of routes. */
export const roleRoutesModule: ContainerModule = contractsWhere((name) => OF_ROLES.has(name));
/** @deprecated Use `contractsModule()`. */
export const aclRoutesModule: ContainerModule = contractsWhere((name) => name === 'acl');
/** @deprecated Use `contractsModule()`. */
export const schedulingRoutesModule: ContainerModule = contractsWhere((name) => name !== 'acl' && !OF_ROLES.has(name));

/** @deprecated Part of `serverRoleModule`. */
export const schedulingModule: ContainerModule = combineModules([]);
/** @deprecated Part of `serverRoleModule`. */
export const aclServerModule: ContainerModule = combineModules([]);
/** @deprecated Part of `serverRoleModule`. */
export const jobsServerModule: ContainerModule = combineModules([]);
