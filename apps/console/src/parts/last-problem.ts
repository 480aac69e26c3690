import type { AllocationListStub } from '@steppe/api';
import { reasonOf } from '../data/allocation-reason.js';
import { statusAt } from './allocation-status.js';

/** Why an allocation has failed. */
export const lastProblem = (allocation: AllocationListStub): string =>
  statusAt(allocation, 0).problem?.Reason ?? reasonOf(allocation);
