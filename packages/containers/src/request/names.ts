import type { TaskStart } from '@steppe/client';

export const containerName = ({ taskName, allocId }: Pick<TaskStart, 'taskName' | 'allocId'>): string =>
  `${taskName.replaceAll('/', '_')}-${allocId}`;

export const pauseContainerName = (allocId: string): string => `nomad_init_${allocId}`;

/** A job chooses how the names of its containers begin, but not how they end. */
export const isNameInAllocation = (name: string, allocId: string): boolean =>
  name.endsWith(`-${allocId}`) || name === pauseContainerName(allocId);
