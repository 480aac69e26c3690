import type { Task } from '@steppe/domain';

/** An `artifact` block of a job. */
export type Artifact = Task['artifacts'][number];
