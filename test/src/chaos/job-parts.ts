const SECOND = 1e9;

/** Settings of a group that moves quickly, and is not replaced while its node is away. */
export const STAYING_GROUP = {
  Name: 'g',
  Disconnect: { LostAfter: 3_600 * SECOND, Replace: false },
  RestartPolicy: { Attempts: 1_000, Interval: 3_600 * SECOND, Delay: SECOND, Mode: 'delay' },
  Update: { MinHealthyTime: SECOND },
  Migrate: { MaxParallel: 1, MinHealthyTime: SECOND },
} as const;

/** A small `raw_exec` task. */
export const smallTask = (command: string, args: readonly string[]): object => ({
  Name: 't',
  Driver: 'raw_exec',
  Config: { command, args },
  Resources: { CPU: 20, MemoryMB: 128 },
  LogConfig: { MaxFiles: 1, MaxFileSizeMB: 1 },
});
