import type { AllocHookContext, TaskHookContext } from '@steppe/client';
import { sleep, type Clock, type Random } from '@steppe/runtime';
import { ChangeCauses, type DataChange } from './change-causes.js';
import { applyChanges } from './change-modes.js';
import type { TemplateFile } from './template-file.js';

export interface ChangeNoticesDeps {
  readonly task: TaskHookContext;
  /** Persists pending notifications across a restart of the agent. */
  readonly memory: Pick<AllocHookContext, 'recall' | 'remember'>;
  readonly clock: Clock;
  readonly random: Random;
}

/** Notifies a task of changed files, according to the change mode of each template. */
export class ChangeNotices {
  readonly #deps: ChangeNoticesDeps;
  readonly #due = new Set<TemplateFile>();
  /** Since the task was started. */
  readonly #causes = new ChangeCauses<TemplateFile>();

  constructor(deps: ChangeNoticesDeps) {
    this.#deps = deps;
  }

  /** Records why files may change. */
  noteCause(readers: Iterable<TemplateFile>, change: DataChange): void {
    this.#causes.note(readers, change);
  }

  /**
   * Notifies the task after a random splay, together with what changes in the meantime. Rejects when the signal aborts.
   */
  async tell(changed: readonly TemplateFile[], signal: AbortSignal): Promise<void> {
    const active = changed.filter(({ block }) => block.changeMode !== 'noop');
    const isWaiting = this.#due.size > 0;
    for (const file of active) this.#due.add(file);
    if (active.length === 0) return;
    await this.#remember();
    if (isWaiting) return;
    const { clock, random } = this.#deps;
    const splayMs = Math.max(...active.map(({ block }) => block.splayMs)) * random.next();
    await sleep(clock, splayMs, { signal });
    const files = [...this.#due];
    this.#due.clear();
    if (files.length > 0) await applyChanges(files, { ...this.#deps, causes: this.#causes });
    await this.#remember();
  }

  /** Returns the files whose notifications were pending when the agent stopped. */
  recall(files: readonly TemplateFile[]): readonly TemplateFile[] {
    const destinations = this.#stored()[this.#deps.task.name];
    return files.filter(({ block }) => Array.isArray(destinations) && destinations.includes(block.destination));
  }

  /** Drops all pending notifications: the task starts with the current files. */
  async drop(): Promise<void> {
    this.#due.clear();
    this.#causes.clear();
    await this.#remember();
  }

  #stored(): Readonly<Record<string, unknown>> {
    return { ...Object(this.#deps.memory.recall()) };
  }

  async #remember(): Promise<void> {
    const { memory, task } = this.#deps;
    const { [task.name]: before, ...others } = this.#stored();
    const due = [...this.#due].map(({ block }) => block.destination);
    if (due.length > 0) await memory.remember({ ...others, [task.name]: due });
    else if (before !== undefined) await memory.remember(others);
  }
}
