import { jobSpec, listProcesses } from '@steppe/testing';
import { STAYING_GROUP } from './job-parts.js';

/** Number of services that run during the faults. */
const SERVICES = 6;
export const SLEEP_SECONDS = '86399';

/** Jobs with one task each that runs for a day. */
export const serviceJobs = (): readonly object[] =>
  Array.from({ length: SERVICES }, (_, n) =>
    jobSpec(`service-${n}`, {
      group: {
        Name: 'g',
        Count: 2,
        Migrate: STAYING_GROUP.Migrate,
        EphemeralDisk: { SizeMB: 10 },
        RestartPolicy: { Attempts: 1_000, Interval: 36e11, Delay: 1e9, Mode: 'delay' },
      },
      task: {
        Name: 't',
        Config: { command: '/bin/sleep', args: [SLEEP_SECONDS] },
        Resources: { CPU: 20, MemoryMB: 10 },
        LogConfig: { MaxFiles: 1, MaxFileSizeMB: 1 },
      },
    }),
  );

export interface RunningTask {
  readonly allocId: string;
  readonly jobId: string;
}

/** The tasks that are running on this machine, one per process. @param directory - data directory of their agents */
export const runningTasks = (directory: string): readonly RunningTask[] =>
  listProcesses().flatMap(({ args, environment }) => {
    const valueOf = (name: string): string =>
      environment.find((line) => line.startsWith(`${name}=`))?.slice(name.length + 1) ?? '';
    const [command, ...rest] = args;
    const isTask =
      (command === '/bin/sleep' && rest[0] === SLEEP_SECONDS) || (command === '/bin/sh' && rest[0] === '-c');
    if (!isTask || !valueOf('NOMAD_TASK_DIR').startsWith(directory)) return [];
    return [{ allocId: valueOf('NOMAD_ALLOC_ID'), jobId: valueOf('NOMAD_JOB_ID') }];
  });

/** Allocations whose only task runs more than once. */
export function duplicates(tasks: readonly RunningTask[]): readonly string[] {
  const seen = new Set<string>();
  return tasks.flatMap(({ allocId, jobId }) => {
    if (seen.has(allocId)) return [`${jobId} ${allocId}`];
    seen.add(allocId);
    return [];
  });
}
