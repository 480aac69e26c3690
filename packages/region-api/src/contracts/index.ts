/**
 * What an agent needs to authorize and forward requests. Loads neither the region nor its state.
 * @packageDocumentation
 */
export { defineResource } from '../resource.js';
export type { AnyResourceContract, ResourceContract } from '../resource.js';
export { contractsModule } from './contracts-module.js';
export { RESOURCE_CONTRACTS } from './list.js';
