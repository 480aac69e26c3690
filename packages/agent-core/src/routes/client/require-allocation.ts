import type { ClientRuntime } from '@steppe/client';
import type { Allocation } from '@steppe/domain';
import type { ApiRequest } from '@steppe/http';
import { anyOf, apiError } from '@steppe/http';

/**
 * Returns an allocation of this node if the caller has one of the capabilities in its namespace.
 * @throws PERMISSION_DENIED, ALLOC_UNKNOWN
 */
export async function requireAllocation(
  client: ClientRuntime,
  request: ApiRequest<{ readonly id: string }>,
  capabilities: readonly string[],
): Promise<Allocation> {
  const { id } = request.parameters;
  const found = client.allocations().find(({ allocation }) => allocation.id === id)?.allocation;
  // Hides existence from unauthorized callers.
  await request.authorize(anyOf(found?.namespace ?? '*', capabilities));
  if (found === undefined) throw apiError('ALLOC_UNKNOWN', id);
  return found;
}
