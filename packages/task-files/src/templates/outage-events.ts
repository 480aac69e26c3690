import type { TaskHookContext } from '@steppe/client';
import { TASK_EVENTS } from '@steppe/client/internal';
import type { DataFailure } from './data-failure.js';

/** Tells a running task that the data of its templates cannot be read. */
export class OutageEvents {
  readonly #task: Pick<TaskHookContext, 'note'>;
  #isOutageReported = false;
  #isUnconfiguredReported = false;

  constructor(task: Pick<TaskHookContext, 'note'>) {
    this.#task = task;
  }

  /** Emits one event for each lasting outage. @param status - `keepsFailing`: whether any data has failed repeatedly */
  failed(
    { attempts, isLasting, reason }: DataFailure,
    { hasStarted, keepsFailing }: { readonly hasStarted: boolean; readonly keepsFailing: () => boolean },
  ): void {
    if (this.#isOutageReported && attempts === 1 && !keepsFailing()) this.#isOutageReported = false;
    if (!hasStarted || this.#isOutageReported || !isLasting) return;
    this.#isOutageReported = true;
    this.#note(reason);
  }

  /** Emits one event for a node that has lost Vault or Consul. */
  reportUnconfigured(reason: string): void {
    if (!this.#isUnconfiguredReported) this.#note(reason);
    this.#isUnconfiguredReported = true;
  }

  #note(reason: string): void {
    this.#task.note(TASK_EVENTS.template(`Template data cannot be read, keeping the rendered files: ${reason}`));
  }
}
