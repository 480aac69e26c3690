import type { RpcContribution, RpcEndpoint } from '@steppe/rpc';
import { isNewerMethod } from '@steppe/rpc/internal';
import { NEWER_FUNCTIONS, reservedFunctionName, reservedName, viewOf } from '@steppe/values/internal';
import type { ExtensionWarnings } from './extension-warnings.js';
import { NEWER_NAMES } from './newer-names.js';

export interface TakenNamesDeps {
  readonly originOf: (contribution: object) => string | undefined;
  readonly mayBeBuiltIn: (contribution: object) => boolean;
  readonly warnings: ExtensionWarnings;
}

type Named = { readonly name?: unknown };

/** Gives a newer built-in its reserved name if an extension has the plain one. @returns the contributions to use */
export function yieldNames(point: string, all: readonly object[], deps: TakenNamesDeps): readonly object[] {
  if (point.endsWith('RpcContribution')) return yieldMethods(all as readonly RpcContribution[], deps);
  const warn = (name: string, reserved: string, builtIn?: object): void => {
    const user = all.find((each: Named) => each !== builtIn && each.name === name);
    const origin = user && deps.originOf(user);
    if (origin !== undefined) deps.warnings.nameTaken(origin, `${point} "${name}"`, reserved);
  };
  // The template language has both names anyway.
  if (point === 'TemplateFunction') for (const name of NEWER_FUNCTIONS) warn(name, reservedFunctionName(name));
  let result = all;
  for (const name of NEWER_NAMES[point] ?? []) {
    const named = all.filter((each: Named) => each.name === name);
    const builtIn = named.length > 1 ? named.find(deps.mayBeBuiltIn) : undefined;
    if (builtIn === undefined) continue;
    warn(name, reservedName(name), builtIn);
    result = result.map((each) => (each === builtIn ? withMember(each, 'name', reservedName(name)) : each));
  }
  // These tables always have their reserved names, and share only the storage.
  for (const { formerName } of point === 'StateTable' ? (all as readonly { formerName?: string }[]) : [])
    if (formerName !== undefined) warn(formerName, reservedName(formerName));
  return result;
}

/** Steppe's own callers say that they mean the built-in method, so they reach it under either name. */
function yieldMethods(all: readonly RpcContribution[], deps: TakenNamesDeps): readonly RpcContribution[] {
  const owners = new Map<string, string>();
  for (const each of all) {
    const origin = deps.originOf(each);
    if (origin === undefined) continue;
    for (const { method } of each.endpoints) if (!isNewerMethod(method)) owners.set(method.name, origin);
  }
  const isTaken = ({ method }: RpcEndpoint): boolean => isNewerMethod(method) && owners.has(method.name);
  const renamed = (endpoint: RpcEndpoint): RpcEndpoint => {
    if (!isTaken(endpoint)) return endpoint;
    const { method } = endpoint;
    deps.warnings.nameTaken(owners.get(method.name) ?? '', `RPC method "${method.name}"`, reservedName(method.name));
    return withMember(endpoint, 'method', { ...method, name: reservedName(method.name) });
  };
  if (owners.size === 0) return all;
  return all.map((each) => (each.endpoints.some(isTaken) ? { endpoints: each.endpoints.map(renamed) } : each));
}

const withMember = <T extends object>(value: T, key: string, member: unknown): T =>
  viewOf(value, new Map([[key, member]]));
