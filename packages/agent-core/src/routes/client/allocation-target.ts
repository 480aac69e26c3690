import type { PathParameters } from '@steppe/http';
import { checkedByHandler } from '@steppe/http';

interface AllocationTarget {
  readonly id: string;
}

export const allocationTarget = (path: PathParameters): AllocationTarget => ({ id: (path['id'] ?? '').toLowerCase() });

export const ALLOCATION_NODE = { kind: 'allocation', id: ({ id }: AllocationTarget): string => id } as const;
export const READ_JOB = checkedByHandler('NsOpAnyOf(namespace of the allocation, read-job)');
