import { programFile } from '@steppe/runtime';

/** Path of a helper program of this package. @throws an `Error` if a bundled app lacks it */
export const driverProgram = (name: 'task-supervisor' | 'node-task' | 'thread-task'): string =>
  programFile({ packageName: '@steppe/client', name, from: import.meta.url });
