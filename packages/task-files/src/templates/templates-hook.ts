import type { AllocationHook, AllocHookContext, AttachedHook } from '@steppe/client';
import { gapsOf, HOOK_ORDER, registerGaps, type IsolationGap } from '@steppe/client/internal';
import type { SecretProvider, TemplateFunction } from '@steppe/extension';
import { silentLogger } from '@steppe/runtime';
import type { SecretPrograms } from '../secret-programs/secret-programs.js';
import { SecretProviders } from '../secrets/secret-providers.js';
import { AgentFunctions } from './agent-functions.js';
import { RenderPool } from './render/render-pool.js';
import { renderSimple } from './render/render-simple.js';
import { TemplateShares } from './shares/template-shares.js';
import { TaskTemplates, type TaskTemplatesDeps } from './task-templates.js';

/** Writes the files of templates. */
export class TemplatesHook implements AllocationHook {
  readonly name = 'template';
  readonly onlyDeclaredTokens: boolean = true;
  readonly remembersFiles?: boolean = false;
  readonly order = HOOK_ORDER.templates;
  readonly #deps: TaskTemplatesDeps;
  readonly #functions: AgentFunctions;
  readonly #pool: RenderPool;
  readonly #shares: TemplateShares;

  /** @throws an `Error` if the name of a provider or a function is invalid or taken */
  constructor(
    deps: TaskTemplatesDeps & {
      readonly secretProviders?: readonly SecretProvider[];
      readonly secretPrograms?: SecretPrograms;
      readonly templateFunctions?: readonly TemplateFunction[];
    },
  ) {
    const { clock, logger = silentLogger, secretProviders = [], templateFunctions = [] } = deps;
    this.#functions = new AgentFunctions({
      functions: templateFunctions,
      providers: new SecretProviders(secretProviders, deps.secretPrograms),
    });
    this.#deps = deps;
    this.#pool = new RenderPool({ clock, logger });
    this.#shares = new TemplateShares({ renderer: this.#pool, renderSimple, clock });
    registerGaps(this, () => this.#findGaps());
  }

  attach(allocation: AllocHookContext): AttachedHook | undefined {
    const { group, job } = allocation.current();
    if (group.tasks.every(({ templates }) => templates.length === 0)) return undefined;
    const share = this.#shares.createAllocationShare(allocation.id, job);
    return {
      forTask: (task) =>
        task.task().templates.length === 0
          ? undefined
          : new TaskTemplates(allocation, task, { ...this.#deps, share, functions: this.#functions }),
    };
  }

  /** Stops the renderer processes, which otherwise exit after ten idle seconds. */
  stop(): void {
    this.#pool.stop();
  }

  #findGaps(): readonly IsolationGap[] {
    return gapsOf('TEMPLATES_IN_AGENT', this.#pool.findProblem());
  }
}
