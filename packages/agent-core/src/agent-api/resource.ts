import type { AgentConfig } from '@steppe/config';
import type { ErrorTable, RouteContracts, RouteHandlers } from '@steppe/http';
import { token } from '@steppe/runtime/di';
import type { ServiceIdentifier } from 'inversify';

/** The part of a resource that every agent has. It must not import the region or its state. */
export interface ResourceContract<
  Routes extends RouteContracts = RouteContracts,
  Errors extends ErrorTable = ErrorTable,
> {
  readonly name: string;
  readonly routes: (config: AgentConfig) => Routes;
  readonly errors: Errors;
  /** Bound by the resource's module, which for a resource of the region only servers load. */
  readonly handlers: ServiceIdentifier<RouteHandlers<Routes>>;
}

/** The contract of any resource, as lists hold it. */
export interface AnyResourceContract extends Omit<ResourceContract, 'handlers'> {
  readonly handlers: ServiceIdentifier;
}

/** The handlers that a resource must implement. */
export type HandlersOf<Contract> = Contract extends ResourceContract<infer Routes> ? RouteHandlers<Routes> : never;

export function defineResource<Routes extends RouteContracts, Errors extends ErrorTable>(
  contract: Omit<ResourceContract<Routes, Errors>, 'handlers'>,
): ResourceContract<Routes, Errors> {
  return { ...contract, handlers: token(`@steppe/agent/${contract.name}/Handlers`) };
}
