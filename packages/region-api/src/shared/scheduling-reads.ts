import type { ApiRequest } from '@steppe/http';
import { namespaceOf, type Permission } from '@steppe/http/internal';
import type { StateRead } from '@steppe/region';
import type { StateReads } from '@steppe/region/internal';
import type { StateSnapshot } from '@steppe/state';
import { blockingReadOptions } from './read-options.js';
import type { Targets } from './watch-targets.js';

/**
 * A blocking query: waits until one of the targets is newer than the request's index, and has the index of their last
 * change. Returns synchronously if there is nothing to wait for.
 */
export const readRows = (
  reads: StateReads,
  request: ApiRequest,
  targets: Targets,
): StateRead<StateSnapshot> | Promise<StateRead<StateSnapshot>> =>
  reads.readRows(targets, blockingReadOptions(request));

/**
 * Returns whether the rows of a namespace are visible: those of the requested namespace, or with `*` of all namespaces
 * in which the caller has the permission.
 */
export async function resolveVisibleNamespaces(
  request: ApiRequest,
  permission: Permission<string>,
): Promise<(namespace: string) => boolean> {
  const named = namespaceOf(request.query);
  if (named !== '*') return (namespace) => namespace === named;
  return permission.predicate(request, await request.permissions());
}

/** Query metadata for replies that contain it in their body. */
export const queryMeta = ({ index, lastContactMs, knownLeader }: StateRead<unknown>) => ({
  Index: index,
  KnownLeader: knownLeader,
  LastContact: Math.trunc(lastContactMs) * 1_000_000,
  NextToken: '',
});
