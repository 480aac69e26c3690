import type { TaskHookContext, Variables } from '@steppe/client';
import type { TemplateSettings } from '@steppe/config';
import type { Clock } from '@steppe/runtime';
import { abortable } from '@steppe/runtime/internal';
import { bytesFromText } from '@steppe/template';
import type { Interfaces } from '@steppe/values';
import { secretVariables } from '../secrets/secret-variables.js';
import type { Dependency, RenderRequest } from './render/render-messages.js';
import type { AllocationShare } from './shares/template-shares.js';
import type { TaskData } from './task-data.js';
import type { TemplateFile } from './template-file.js';

export interface TaskRendererDeps {
  readonly task: TaskHookContext;
  readonly data: TaskData<TemplateFile>;
  readonly share: AllocationShare;
  readonly settings: TemplateSettings;
  readonly hasConsul: boolean;
  readonly hasLostConsul: () => boolean;
  readonly hasVault: boolean;
  readonly agentFunctions: readonly string[];
  readonly interfaces: Interfaces;
  readonly clock: Clock;
  /** The variables that templates can read. */
  readonly env: () => Variables;
}

/** Templates without actions up to this length are copied instead of rendered. */
const MAX_STATIC_LENGTH = 64 * 1_024;
/** Maximum size of all files with `env` of a task, which the agent parses. */
const MAX_ENV_BYTES = 1_024 * 1_024;

/** Renders the templates of one task with their data, and accounts for the memory that their files hold. */
export class TaskRenderer {
  readonly #deps: TaskRendererDeps;
  readonly #files = new Set<TemplateFile>();

  constructor(deps: TaskRendererDeps) {
    this.#deps = deps;
  }

  /** Replaces the content that a file holds in memory. @throws an `Error` that names the exceeded limit */
  hold(file: TemplateFile, content: Uint8Array | undefined): void {
    const { block, source } = file;
    const size = content?.length ?? 0;
    if (block.env) {
      const others = [...this.#files].filter((other) => other !== file && other.block.env);
      if (others.reduce((sum, other) => sum + (other.content?.length ?? 0), size) > MAX_ENV_BYTES) {
        throw new Error(`the templates with env of the task write more than ${MAX_ENV_BYTES} bytes`);
      }
    }
    // An embedded template is part of the job, which the agent holds anyway.
    this.#deps.share.quotas.bytes.set(file, size + (typeof source === 'string' ? 0 : source.length));
    this.#files.add(file);
    file.content = content;
  }

  /** Releases the memory of all files. */
  clear(): void {
    for (const file of this.#files) this.#deps.share.quotas.bytes.set(file, 0);
    this.#files.clear();
  }

  /**
   * Renders a template with the data that has arrived, and follows all data that it uses. Rejects with the reason if
   * that fails, or when the signal is aborted.
   * @param onStart - called when the data is taken, so that later changes can be told from earlier ones
   * @returns the data that is missing
   */
  async render(file: TemplateFile, signal: AbortSignal, onStart?: () => void): Promise<readonly Dependency[]> {
    const { data, share, task } = this.#deps;
    signal.throwIfAborted();
    if (isStatic(file)) {
      this.hold(file, bytesFromText(file.block.data));
      return [];
    }
    const request = (): RenderRequest => {
      onStart?.();
      return this.#request(file);
    };
    for (;;) {
      // A task that stops does not wait for a rendering that has begun.
      const reply = await abortable(share.render(task.name, request, signal), signal);
      signal.throwIfAborted();
      if ('error' in reply) throw new Error(reply.error);
      if (data.join(file, reply.missing)) continue;
      data.follow(file, reply.requests, reply.missing.length === 0);
      if (reply.content !== undefined) this.hold(file, reply.content);
      return reply.missing;
    }
  }

  #request(file: TemplateFile): RenderRequest {
    const { agentFunctions, clock, data, env, hasConsul, hasVault, interfaces, settings, task } = this.#deps;
    const { block, source } = file;
    const { local, root, secrets, shared } = task.folders();
    const names = task.folderNames();
    const { functionBlacklist, functionDenylist } = settings;
    return {
      ...data.snapshot(file),
      source,
      delimiters: { left: block.leftDelimiter, right: block.rightDelimiter },
      missingKey: block.errorOnMissingKey ? 'error' : 'zero',
      env: env(),
      secretValues: [...Object.values(secretVariables(task.task(), env())), env()['VAULT_TOKEN'] ?? ''],
      hasConsul,
      hasLostConsul: this.#deps.hasLostConsul(),
      hasVault,
      agentFunctions,
      nowMs: clock.now(),
      // Listing the interfaces of a node with many containers takes longer than most templates.
      interfaces: typeof source === 'string' && !source.includes('sockaddr') ? [] : interfaces(),
      files: { folder: root, mounts: { [names.local]: local, [names.secrets]: secrets, [names.shared]: shared } },
      deniedFunctions: functionBlacklist.length > 0 ? functionBlacklist : functionDenylist,
    };
  }
}

/** Whether a template is its own output. */
const isStatic = ({ block }: TemplateFile): boolean =>
  block.source === '' && block.data.length <= MAX_STATIC_LENGTH && !block.data.includes(block.leftDelimiter || '{{');
