import type { TaskStart } from '@steppe/client';
import { TASK_RESOURCES_WIRE } from '@steppe/domain';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';

export const EXAMPLE_ALLOC = '5e8a1f2c-0000-4000-8000-000000000001';

/** A task with existing directories below `directory`. */
export function exampleTask(directory: string, config: object = {}, changes: Partial<TaskStart> = {}): TaskStart {
  const taskName = changes.taskName ?? 'main';
  const allocation = join(directory, EXAMPLE_ALLOC);
  const taskDirectory = join(allocation, taskName);
  const directories = {
    allocation,
    shared: join(allocation, 'alloc'),
    local: join(taskDirectory, 'local'),
    secrets: join(taskDirectory, 'secrets'),
  };
  for (const path of [join(directories.shared, 'logs'), directories.local, directories.secrets])
    mkdirSync(path, { recursive: true });
  return {
    allocId: EXAMPLE_ALLOC,
    taskName,
    config: { image: 'local/box:1', command: 'sleep', args: ['300'], ...config },
    env: {},
    user: '',
    resources: { ...TASK_RESOURCES_WIRE.empty, cpu: 100, memoryMb: 32 },
    taskFolder: taskDirectory,
    logFolder: join(directories.shared, 'logs'),
    logs: { maxFiles: 2, maxFileSizeMb: 1, disabled: false },
    surroundings: {
      folders: directories,
      origin: {
        namespace: 'default',
        jobId: 'shop',
        jobName: 'shop',
        parentJobId: '',
        group: 'g',
        nodeId: 'n1',
        nodeName: 'node-1',
      },
      ports: [],
      mounts: [],
      cores: [],
    },
    ...changes,
  };
}
