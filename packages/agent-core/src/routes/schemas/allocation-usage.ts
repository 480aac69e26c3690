import { DECIMAL, INTEGER, listOf, mapOf, named, objectOf, TEXT, TIME } from '@steppe/http/schema';

const USAGE = named(
  'ResourceUsage',
  objectOf({
    CpuStats: named(
      'CpuStats',
      objectOf({
        Measured: listOf(TEXT),
        Percent: DECIMAL,
        SystemMode: DECIMAL,
        ThrottledPeriods: INTEGER,
        ThrottledTime: INTEGER,
        TotalTicks: DECIMAL,
        UserMode: DECIMAL,
      }),
    ),
    DeviceStats: { type: ['array', 'null'], items: {}, description: 'Always empty.' },
    MemoryStats: named(
      'MemoryStats',
      objectOf(
        {
          Cache: INTEGER,
          KernelMaxUsage: INTEGER,
          KernelUsage: INTEGER,
          MaxUsage: INTEGER,
          Measured: listOf(TEXT),
          RSS: INTEGER,
          Swap: INTEGER,
          Usage: INTEGER,
        },
        { MappedFile: INTEGER },
      ),
    ),
  }),
);

const TIMESTAMP = { type: 'integer', format: 'int64', description: 'Unix time in nanoseconds.' };

export const ALLOCATION_USAGE = named(
  'AllocResourceUsage',
  objectOf({
    ResourceUsage: USAGE,
    Tasks: mapOf(
      named(
        'TaskResourceUsage',
        objectOf({
          Pids: { type: 'object', additionalProperties: { type: 'null' }, description: 'Process ids as keys.' },
          ResourceUsage: USAGE,
          Timestamp: TIMESTAMP,
        }),
      ),
    ),
    Timestamp: TIMESTAMP,
  }),
);

/** A file or directory of an allocation. */
export const FILE_INFO = named(
  'AllocFileInfo',
  objectOf(
    {
      FileMode: { type: 'string', description: 'As `ls` shows it, such as `-rw-r--r--`.' },
      IsDir: { type: 'boolean' },
      ModTime: TIME,
      Name: TEXT,
      Size: INTEGER,
    },
    { ContentType: TEXT },
  ),
);
