import type { PathParameters } from '@steppe/http';
import { namespacePermission, type Permission } from '@steppe/http/internal';

interface AllocationTarget {
  readonly id: string;
}

export const allocationTarget = (path: PathParameters): AllocationTarget => ({ id: (path['id'] ?? '').toLowerCase() });

export const ALLOCATION_NODE = { kind: 'allocation', id: ({ id }: AllocationTarget): string => id } as const;

/** One of these capabilities in the namespace of the allocation. */
export const allocationPermission = (...capabilities: readonly string[]): Permission<string> =>
  namespacePermission('namespace of the allocation', ...capabilities);

export const READ_JOB = allocationPermission('read-job');
