import type { TaskStart } from '@steppe/client';
import { TASK_RESOURCES_WIRE } from '@steppe/domain';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';

export const EXAMPLE_ALLOC = '5e8a1f2c-0000-4000-8000-000000000001';

/** A task with existing directories below `directory`. */
export function exampleTask(directory: string, config: object = {}, changes: Partial<TaskStart> = {}): TaskStart {
  const taskName = changes.taskName ?? 'main';
  const allocation = join(directory, EXAMPLE_ALLOC);
  const taskFolder = join(allocation, taskName);
  const folders = {
    allocation,
    shared: join(allocation, 'alloc'),
    local: join(taskFolder, 'local'),
    secrets: join(taskFolder, 'secrets'),
  };
  for (const path of [join(folders.shared, 'logs'), folders.local, folders.secrets])
    mkdirSync(path, { recursive: true });
  return {
    allocId: EXAMPLE_ALLOC,
    taskName,
    config: { image: 'local/box:1', command: 'sleep', args: ['300'], ...config },
    env: {},
    user: '',
    resources: { ...TASK_RESOURCES_WIRE.empty, cpu: 100, memoryMb: 32 },
    taskFolder,
    logFolder: join(folders.shared, 'logs'),
    logs: { maxFiles: 2, maxFileSizeMb: 1, disabled: false },
    surroundings: {
      folders,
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
