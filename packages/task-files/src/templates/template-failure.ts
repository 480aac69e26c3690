import { hookFailure } from '@steppe/client';
import { TASK_EVENTS } from '@steppe/client/internal';
import { errorMessage } from '@steppe/values';
import type { TemplateFile } from './template-file.js';

/** An error that fails the task. */
export const templateFailure = (reason: string): Error =>
  hookFailure(TASK_EVENTS.killingBecause(`Template failed: ${reason}`), 'fail');

/** Turns an error into a failure of the task that names the template, unless the signal has been aborted. */
export async function attributeFailure<T>(
  file: TemplateFile,
  work: () => Promise<T>,
  signal?: AbortSignal,
): Promise<T> {
  try {
    return await work();
  } catch (error) {
    signal?.throwIfAborted();
    throw templateFailure(`${file.name}: ${errorMessage(error)}`);
  }
}
