import type { EngineLimits } from '../state-engine.js';
import type { RequestOp } from './wire/etcd-messages.js';

export type Change = Partial<RequestOp>;

/** A commit within the lower limits takes one request. */
export const ETCD_LIMITS: EngineLimits = {
  mutations: 512,
  bytes: 1_048_576,
  ceiling: { mutations: 8_192, bytes: 64 * 1_048_576 },
};
/** Size of the changes in one request. etcd accepts 1.5 MiB, which leaves room for the head and the comparisons. */
export const REQUEST_BYTES = 1_500_000;
/** Upper bound on the tags and lengths that Protocol Buffers add to a change. */
const FRAMING_BYTES = 20;
/** etcd accepts 128 operations in one transaction, one of which is the head. */
const FLAT_CHANGES = 127;
/** A nested transaction may have as many operations as its parents leave unused. Three levels hold 32,768. */
const NESTED_CHANGES = 32;

export const changeBytes = ({ put, deleteRange }: Change): number =>
  Buffer.byteLength(put?.key ?? deleteRange?.key ?? '') +
  Buffer.byteLength(put?.value ?? deleteRange?.rangeEnd ?? '') +
  FRAMING_BYTES;

/** Nests changes that are too many for one transaction. etcd still applies them atomically, with one revision. */
export function withinOperationLimit(changes: readonly Change[], limit: number = FLAT_CHANGES): readonly Change[] {
  if (changes.length <= limit) return changes;
  const nested = Array.from({ length: Math.ceil(changes.length / NESTED_CHANGES) }, (_, i) => ({
    txn: { success: changes.slice(i * NESTED_CHANGES, (i + 1) * NESTED_CHANGES) },
  }));
  return withinOperationLimit(nested, NESTED_CHANGES);
}

/** Splits changes that need not be atomic into requests. */
export function* batches(changes: Iterable<Change>): Generator<readonly Change[]> {
  let batch: Change[] = [];
  let bytes = 0;
  for (const change of changes) {
    const size = changeBytes(change);
    if (batch.length === FLAT_CHANGES || (batch.length > 0 && bytes + size > ETCD_LIMITS.bytes)) {
      yield batch;
      batch = [];
      bytes = 0;
    }
    batch.push(change);
    bytes += size;
  }
  if (batch.length > 0) yield batch;
}
