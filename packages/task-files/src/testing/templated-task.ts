import type { TaskHookContext, UntimedEvent } from '@steppe/client';
import { templateSettings } from '@steppe/config';
import { JOB_WIRE, TASK_STATE_WIRE, type Job } from '@steppe/domain';
import type { SecretProvider, TemplateFunction } from '@steppe/extension';
import type { SecretStore } from '@steppe/extension/internal';
import { createTempDirectory, eventually, SeededRandom, SimClock } from '@steppe/testing';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { SecretProviders } from '../secrets/secret-providers.js';
import { AgentFunctions } from '../templates/agent-functions.js';
import type { RenderReply, RenderRequest } from '../templates/render/render-messages.js';
import { renderTemplate } from '../templates/render/render-template.js';
import { TemplateShares } from '../templates/shares/template-shares.js';
import { TaskTemplates } from '../templates/task-templates.js';
import { ExampleApi } from './example-api.js';

/** A task with templates in API format, whose files are in a temporary directory. */
export class TemplatedTask {
  readonly clock = new SimClock();
  readonly api = new ExampleApi();
  #consul: ExampleApi | undefined;
  /** The token of the task; `undefined` until the servers have sent it. */
  token: string | undefined = 'token of the task';
  /** Texts of all events, and what else happens to the task. */
  readonly events: string[] = [];
  renderings = 0;
  /** Whether restarts wait for their turn, which never comes. */
  isQueued = false;
  /** Runs after a rendering has taken its data, and delays its result. */
  duringRendering: (() => Promise<void>) | undefined;
  /** The agent keeps its records beside the directory of the allocation. */
  readonly #root = join(createTempDirectory(), 'allocation');
  readonly #job: Job;
  readonly #settings: ReturnType<typeof templateSettings>;
  #end = new AbortController();
  #hook: TaskTemplates;
  #memory: unknown;
  #store: SecretStore | undefined;
  #functions = new AgentFunctions({ functions: [], providers: new SecretProviders([]) });

  /**
   * @param templates - with a `splay` of 0 by default
   * @param task - further settings of the task
   * @param settings - `client { template { … } }`
   * @param consul - the API of Consul; by default, there is none
   */
  constructor(
    templates: readonly object[],
    task: object = {},
    settings: Parameters<typeof templateSettings>[0] = {},
    consul?: ExampleApi,
  ) {
    this.#consul = consul;
    const Templates = templates.map((template) => ({ Splay: 0, ...template }));
    this.#job = JOB_WIRE.decode(
      {
        ID: 'shop',
        Region: 'global',
        Namespace: 'default',
        TaskGroups: [{ Tasks: [{ Name: 'web', Templates, ...task }] }],
      },
      'Job',
    );
    this.#settings = templateSettings(settings);
    mkdirSync(join(this.#root, 'web'), { recursive: true });
    this.#hook = this.#create();
  }

  /** Adds the contributions of extensions, before the task starts. */
  extend(functions: readonly TemplateFunction[], providers: readonly SecretProvider[] = []): this {
    this.#functions = new AgentFunctions({ functions, providers: new SecretProviders(providers) });
    this.#hook = this.#create();
    return this;
  }

  /** Gives the node a Vault, before the task starts. */
  withStore(store: SecretStore): this {
    this.#store = store;
    this.#hook = this.#create();
    return this;
  }

  /** The next agent has neither Vault nor Consul. */
  unconfigure(): void {
    this.#store = undefined;
    this.#consul = undefined;
  }

  /** The agent starts again. */
  restartAgent(): void {
    this.#end.abort();
    this.#end = new AbortController();
    this.#hook.release();
    this.#hook = this.#create({ isRestored: true });
  }

  /** Prepares the task for a start. @returns its variables */
  async prepare(): Promise<unknown> {
    const prepared = this.#hook.prepare({ env: {}, signal: this.#end.signal });
    const result = await prepared;
    await this.#hook.started();
    return result;
  }

  resume(): Promise<unknown> {
    return this.#hook.resume({ env: {}, signal: this.#end.signal });
  }

  secretValues(): readonly string[] {
    return [...this.#hook.secretValues()];
  }

  /** Tells the hook that the task runs, or has run, as the agent does after it has recovered it. */
  started(): Promise<void> {
    return this.#hook.started();
  }

  /** The content of a file; `undefined` if there is none. */
  read(path: string): string | undefined {
    const file = join(this.#root, 'web', path);
    return existsSync(file) ? readFileSync(file, 'utf8') : undefined;
  }

  /** Writes a file as the task or an artifact would. */
  write(path: string, content: Uint8Array): void {
    writeFileSync(join(this.#root, 'web', path), content);
  }

  delete(path: string): void {
    rmSync(join(this.#root, 'web', path));
  }

  /** Waits until the disk has done its part and `check` passes, while the time of the task stands still. */
  async until(check: () => void): Promise<void> {
    await eventually(async () => {
      await this.clock.advance(0);
      check();
    });
    // The notification of a change follows one turn of the event loop after its file.
    await nextTurn();
  }

  remove(): void {
    this.#end.abort();
    this.#hook.release();
  }

  #create({ isRestored = false } = {}): TaskTemplates {
    const { api, clock } = this;
    const allocation = {
      id: 'alloc',
      current: () => ({ job: this.#job, group: { name: 'front' } }),
      references: () => ({}),
      isRestored,
      recall: () => this.#memory,
      remember: async (value: unknown) => void (this.#memory = value),
    };
    const render = async (request: RenderRequest): Promise<RenderReply> => {
      this.renderings += 1;
      await this.duringRendering?.();
      return renderTemplate(request);
    };
    return new TaskTemplates(allocation, this.#context(), {
      share: new TemplateShares({ renderer: { render }, clock }).createAllocationShare('alloc', this.#job),
      functions: this.#functions,
      settings: this.#settings,
      store: this.#store,
      interfaces: () => [],
      api,
      consul:
        this.#consul && Object.assign(this.#consul, { token: 'token of the agent', findDenied: async () => undefined }),
      clock,
      random: new SeededRandom(7),
    });
  }

  /** The task as hooks see it, which always runs. */
  #context(): TaskHookContext {
    const { events } = this;
    const [task] = this.#job.taskGroups[0]?.tasks ?? [];
    if (task === undefined) throw new Error('there is no task');
    const directories = {
      root: join(this.#root, 'web'),
      local: join(this.#root, 'web/local'),
      secrets: join(this.#root, 'web/secrets'),
      shared: join(this.#root, 'alloc'),
      logs: join(this.#root, 'alloc/logs'),
    };
    const note = ({ displayMessage }: UntimedEvent): void => void events.push(displayMessage);
    return {
      name: 'web',
      task: () => task,
      state: () => ({ ...TASK_STATE_WIRE.empty, state: 'running' }),
      folders: () => directories,
      folderNames: () => directories,
      environment: () => ({}),
      interpolate: (text) => text,
      token: () => this.token,
      tokenOf: () => undefined,
      requestToken: async () => undefined,
      restartInTurn: async () => false,
      running: () => ({
        handle: {},
        exit: new Promise(() => undefined),
        signal: async (signal) => void events.push(signal),
        stop: async () => undefined,
        usage: () => Promise.reject(new Error('not measured')),
        detach: async () => undefined,
      }),
      execute: async ({ command }) => {
        events.push(command.join(' '));
        const nothing = (): Readable => Readable.from([]);
        return {
          stdin: new PassThrough(),
          stdout: nothing(),
          stderr: nothing(),
          exitCode: Promise.resolve(0),
          resize: async () => undefined,
          kill: async () => undefined,
        };
      },
      note,
      restart: async (cause) => note(cause),
      rollingRestart: async (cause, { keepsServices = false } = {}) => {
        events.push(
          this.isQueued ? `queued, ${keepsServices ? 'keeping' : 'withdrawing'} services` : cause.displayMessage,
        );
        return this.isQueued ? 'queued' : 'restarted';
      },
      restartUnhealthy: note,
      signal: async (signal) => void events.push(signal),
      fail: note,
    };
  }
}
