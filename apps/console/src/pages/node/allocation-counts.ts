import type { Allocation, DrainStrategy, ReplyAt } from '@steppe/api';
import { sum } from './reservation.js';

export type AllocationCounts = ReplyAt<'get', '/v1/steppe/node/{id}/allocation-counts'>;

const NS_PER_MS = 1e6;

/** Counts a complete list as the servers would. */
export const countsOf = (
  allocations: readonly Pick<Allocation, 'ClientStatus' | 'JobType' | 'ModifyTime'>[],
  drain: Pick<DrainStrategy, 'StartedAt'> | null | undefined,
): AllocationCounts =>
  allocations.map(({ ClientStatus, JobType = '', ModifyTime = 0 }) => ({
    ClientStatus,
    JobType,
    Count: 1,
    DuringDrain: drain && ModifyTime / NS_PER_MS >= Date.parse(drain.StartedAt) ? 1 : 0,
  }));

export const totalOf = (counts: AllocationCounts): number => sum(counts.map(({ Count }) => Count));
