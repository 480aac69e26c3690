import { token } from '@steppe/runtime/di';
import type { TaskCall } from './task-call.js';

/**
 * Contribution point: a function for the templates of tasks. It runs on client agents, once for each task and list of
 * arguments. The key is the name, which must not be that of a built-in function.
 */
export interface TemplateFunction {
  /** Letters, digits and `_`, beginning with a letter. */
  readonly name: string;
  /** Milliseconds after which it is called again, at least 1,000. Default: never. */
  readonly ttlMs?: number;
  /**
   * A failed call is retried. The message of the error becomes a task event, so it must not contain secrets.
   * @param args - JSON values from the job, which is untrusted
   * @returns a JSON value, or a promise of one
   */
  call(args: readonly unknown[], call: TaskCall): unknown;
}
export const TemplateFunction = token<TemplateFunction>('@steppe/extension/TemplateFunction');
