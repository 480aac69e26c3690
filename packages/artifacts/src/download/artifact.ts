import type { Task } from '@steppe/domain';
import { createHash } from 'node:crypto';

/** An `artifact` block of a job. */
export type Artifact = Task['artifacts'][number];

/** A hash, because sources may contain secrets. */
export const keyOf = ({ name }: Pick<Task, 'name'>, artifact: Artifact): string =>
  createHash('sha256')
    .update(JSON.stringify([name, artifact]))
    .digest('base64url');
