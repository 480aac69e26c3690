/** The address of a task's logs. */
export const logsLink = (allocationId: string, task: string): string =>
  `/allocations/${allocationId}?${new URLSearchParams({ tab: 'logs', log: task }).toString()}`;
