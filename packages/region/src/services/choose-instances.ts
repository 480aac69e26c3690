import type { ServiceRegistration } from '@steppe/domain';
import { createHash } from 'node:crypto';

/** Chooses instances of a service: always the same ones for a key, as long as the set of instances is unchanged. */
export function chooseInstances<T extends ServiceRegistration>(
  instances: readonly T[],
  { count, key }: { readonly count: number; readonly key: string },
): readonly T[] {
  return instances
    .map((instance) => ({ instance, rank: rankOf(instance, key) }))
    .toSorted((a, b) => (a.rank < b.rank ? -1 : 1))
    .slice(0, count)
    .map(({ instance }) => instance);
}

function rankOf(
  { port, allocId, id, namespace, address, serviceName, tags }: ServiceRegistration,
  key: string,
): string {
  const portBytes = Buffer.alloc(8);
  portBytes.writeBigUInt64BE(BigInt(port));
  const hash = createHash('sha256').update(portBytes);
  for (const text of [allocId, id, namespace, address, serviceName, ...tags, key]) hash.update(text);
  return hash.digest('hex');
}
