import type { AllocationListStub } from '@steppe/api';

/** The logs of a job's allocations in one view, in a card of its own. */
export function JobLogs(_: { readonly allocations: readonly AllocationListStub[] }) {
  return null;
}
