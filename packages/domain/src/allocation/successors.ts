import { isServerTerminal, type Allocation } from './allocation.js';

/** Whether an allocation was placed later under the same name, and not with an older version. */
export const follows = (later: Allocation, { name, createIndex, jobModifyIndex }: Allocation): boolean =>
  later.name === name && later.createIndex > createIndex && later.jobModifyIndex >= jobModifyIndex;

/**
 * The allocations that have taken the slot of one that runs on until they are healthy. They do not name it as their previous
 * allocation, because their nodes would wait for it to stop. One that has failed keeps the slot until it is rescheduled.
 */
export const successorsOf = (allocation: Allocation, ofJob: readonly Allocation[]): readonly Allocation[] =>
  allocation.awaitsSuccessor === true
    ? ofJob.filter((each) => follows(each, allocation) && hasSlot(each) && each.deploymentStatus?.canary !== true)
    : [];

const hasSlot = (allocation: Allocation): boolean =>
  !isServerTerminal(allocation) && allocation.clientStatus !== 'complete' && allocation.clientStatus !== 'lost';
