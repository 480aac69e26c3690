import type { ClientRuntime } from '@steppe/client';
import type { Allocation } from '@steppe/domain';
import { apiError, type ApiRequest } from '@steppe/http';
import type { Permission } from '@steppe/http/internal';

/**
 * Returns an allocation of this node if the caller has the permission in its namespace.
 * @throws PERMISSION_DENIED, ALLOC_UNKNOWN
 */
export async function requireAllocation(
  client: ClientRuntime,
  request: ApiRequest<{ readonly id: string }>,
  permission: Permission<string>,
): Promise<Allocation> {
  const { id } = request.parameters;
  const found = client.allocations().find(({ allocation }) => allocation.id === id)?.allocation;
  // Hides existence from unauthorized callers.
  await permission.authorize(request, found?.namespace ?? '*');
  if (found === undefined) throw apiError('ALLOC_UNKNOWN', id);
  return found;
}
