import type { AllocationHook, AttachedHook, AllocHookContext } from '@steppe/client';
import { HOOK_ORDER } from '@steppe/client';
import { silentLogger } from '@steppe/runtime';
import { RenderPool } from './render/render-pool.js';
import { renderSimple } from './render/render-simple.js';
import { TemplateShares } from './shares/template-shares.js';
import type { TaskTemplatesDeps } from './task-templates.js';
import { TaskTemplates } from './task-templates.js';

/** Writes the files of templates. */
export class TemplatesHook implements AllocationHook {
  readonly name = 'template';
  readonly order = HOOK_ORDER.templates;
  readonly #deps: TaskTemplatesDeps;
  readonly #pool: RenderPool;
  readonly #shares: TemplateShares;

  constructor(deps: TaskTemplatesDeps) {
    const { clock, logger = silentLogger } = deps;
    this.#deps = deps;
    this.#pool = new RenderPool({ clock, logger });
    this.#shares = new TemplateShares({ renderer: this.#pool, renderSimple, clock });
  }

  attach(allocation: AllocHookContext): AttachedHook | undefined {
    const { group, job } = allocation.current();
    if (group.tasks.every(({ templates }) => templates.length === 0)) return undefined;
    const share = this.#shares.forAllocation(allocation.id, job);
    return {
      forTask: (task) =>
        task.task().templates.length === 0 ? undefined : new TaskTemplates(allocation, task, { ...this.#deps, share }),
    };
  }

  /** Stops the renderer processes, which otherwise exit after ten idle seconds. */
  stop(): void {
    this.#pool.stop();
  }
}
