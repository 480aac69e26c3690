import type { ServiceRegistration } from '@steppe/domain/internal';
import { eachInSteps, runSync, type Steps } from '@steppe/runtime/internal';
import { createHash } from 'node:crypto';

/** Chooses instances of a service: always the same ones for a key, as long as the set of instances is unchanged. */
export function chooseInstances<T extends ServiceRegistration>(
  instances: readonly T[],
  choice: { readonly count: number; readonly key: string },
): readonly T[] {
  return runSync(chooseInstanceSteps(instances, choice));
}

/** {@link chooseInstances} in steps. */
export function* chooseInstanceSteps<T extends ServiceRegistration>(
  instances: readonly T[],
  { count, key }: { readonly count: number; readonly key: string },
): Steps<readonly T[]> {
  const ranked: { readonly instance: T; readonly rank: string }[] = [];
  yield* eachInSteps(instances, (instance) => void ranked.push({ instance, rank: rankOf(instance, key) }));
  return ranked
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
