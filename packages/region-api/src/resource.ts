export { defineResource } from '@steppe/agent-core/internal';
export type { AnyResourceContract, HandlersOf, ResourceContract } from '@steppe/agent-core/internal';
