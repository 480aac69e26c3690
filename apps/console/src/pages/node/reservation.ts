import type { AllocationListStub } from '@steppe/api';
import type { Resource } from '../../parts/usage/amounts.js';

export const BYTES_PER_MB = 1_048_576;

export const sum = (numbers: readonly number[]): number => numbers.reduce((total, each) => total + each, 0);

/** What the tasks of an allocation have reserved. */
export const reservationOf = (
  { AllocatedResources }: Pick<AllocationListStub, 'AllocatedResources'>,
  resource: Resource,
): number =>
  sum(
    Object.values(AllocatedResources?.Tasks ?? {}).map(({ Cpu, Memory }) =>
      resource === 'CPU' ? Cpu.CpuShares : Memory.MemoryMB * BYTES_PER_MB,
    ),
  );
