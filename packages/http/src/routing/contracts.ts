import { apiError } from '../errors/api-error.js';
import type { ApiRequest } from '../request/api-request.js';
import type { AnsweredBy } from './answered-by.js';
import { withBodyDescription, type AnyHttpRoute, type HttpRoute, type RouteContract } from './route.js';

/** Contracts by name. A route that needs no service, such as one that always fails, can have its handler here. */
export type RouteContracts = Readonly<Record<string, Omit<AnyHttpRoute, 'handle'> | AnyHttpRoute>>;

/** The handler of a route that is `CHOSEN_BY_HANDLER`. */
export interface ChoosingHandler<Parameters> {
  readonly choose: (request: ApiRequest) => Promise<'leader' | 'authoritative'>;
  readonly handle: HttpRoute<Parameters>['handle'];
}

/** A handler for each contract that has none. */
export type RouteHandlers<Contracts> = {
  readonly [Name in keyof Contracts as Contracts[Name] extends { handle: unknown }
    ? never
    : Name]: Contracts[Name] extends RouteContract<infer Parameters>
    ? HttpRoute<Parameters>['handle'] | ChoosingHandler<Parameters>
    : never;
};

function roleMissing(): never {
  throw apiError('ROLE_MISSING');
}

/** For contracts whose destination depends on the state, which only the handler can read. */
export const CHOSEN_BY_HANDLER: AnsweredBy<unknown> = { kind: 'chosen', choose: roleMissing };

/** Infers the parameter type of a contract from its `parameters` function. */
export function defineContract<Parameters = undefined>(
  contract: RouteContract<Parameters>,
): RouteContract<NoInfer<Parameters>> {
  return withBodyDescription(contract);
}

/**
 * Joins contracts with their handlers.
 * @param handlers - `undefined` on an agent that only forwards these routes
 */
export function routesOf<Contracts extends RouteContracts>(
  contracts: Contracts,
  handlers: RouteHandlers<Contracts> | undefined,
): readonly AnyHttpRoute[] {
  const byName = handlers as Readonly<Record<string, AnyHttpRoute['handle'] | ChoosingHandler<never>>> | undefined;
  return Object.entries(contracts).map(([name, contract]): AnyHttpRoute => {
    if ('handle' in contract) return contract;
    const handler = byName?.[name] ?? roleMissing;
    if (typeof handler === 'function') return { ...contract, handle: handler.bind(handlers) };
    return { ...contract, answeredBy: { kind: 'chosen', choose: handler.choose }, handle: handler.handle };
  });
}
