import {
  hookFailure,
  type AllocHookContext,
  type ConsulApi,
  type CurrentAllocation,
  type TaskHook,
  type TaskHookContext,
  type TaskStartContext,
  type Variables,
} from '@steppe/client';
import { TASK_EVENTS } from '@steppe/client/internal';
import type { TemplateSettings } from '@steppe/config';
import type { SecretStore } from '@steppe/extension/internal';
import type { Clock, Logger, Random } from '@steppe/runtime';
import { abortable, SerialQueue, withDeadline, withSignals } from '@steppe/runtime/internal';
import type { VariablePlace } from '@steppe/template';
import { errorMessage, type Interfaces } from '@steppe/values';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { TaskCaller } from '../calls/task-caller.js';
import type { AgentFunctions } from './agent-functions.js';
import { runChangeScript } from './change-modes.js';
import { ChangeNotices } from './change-notices.js';
import { CollectedChanges, waitOf } from './collected-changes.js';
import { hadConsul, rememberConsul } from './consul-memory.js';
import { ConsulWatcher } from './consul-watcher.js';
import { envVariables } from './env-variables.js';
import { OutageEvents } from './outage-events.js';
import { isUnconfigured, type Dependency } from './render/render-messages.js';
import type { AllocationShare } from './shares/template-shares.js';
import { missingText, TaskData, tokenOf } from './task-data.js';
import { TaskRenderer } from './task-renderer.js';
import { attributeFailure, templateFailure } from './template-failure.js';
import { TemplateFile, TemplatePathError } from './template-file.js';
import { TemplateSecrets } from './template-secrets.js';
import { VaultSource } from './vault-source.js';
import type { WatchedSourceDeps } from './watched-source.js';

export interface TaskTemplatesDeps extends Pick<WatchedSourceDeps, 'api'> {
  readonly settings: TemplateSettings;
  /** `undefined` if the node has no Consul. */
  readonly consul: ConsulApi | undefined;
  /** The secrets in Vault; default: the node has no Vault. */
  readonly store?: SecretStore | undefined;
  /** The addresses of the node. */
  readonly interfaces: Interfaces;
  readonly clock: Clock;
  readonly random: Random;
  /** Default: none. */
  readonly logger?: Logger;
}

/** What templates need to know about the allocation. */
interface TemplatedAllocation
  extends Pick<AllocHookContext, 'id' | 'isRestored' | 'recall' | 'references' | 'remember'> {
  current(): Pick<CurrentAllocation, 'job'> & { readonly group: { readonly name: string } };
}

/**
 * Delay before a task that still waits for data gets an event, and the minimum time between such events, milliseconds.
 */
const MISSING_AFTER_MS = 3_000;

/** Renders the templates of one task before it starts, and again when their data changes. */
export class TaskTemplates implements TaskHook {
  readonly #allocation: TemplatedAllocation;
  readonly #task: TaskHookContext;
  readonly #deps: TaskTemplatesDeps;
  readonly #data: TaskData<TemplateFile>;
  readonly #vault: VaultSource | undefined;
  readonly #sandbox: 'on' | 'off';
  readonly #renderer: TaskRenderer;
  readonly #isRestored: boolean;
  readonly #home: VariablePlace;
  readonly #changes: CollectedChanges<TemplateFile>;
  readonly #notices: ChangeNotices;
  readonly #outages: OutageEvents;
  readonly #secrets = new TemplateSecrets(() => this.#data.secrets());
  #files: readonly TemplateFile[] = [];
  /** Values of the `env` function, as of the latest start. */
  #env: Variables = {};
  /** Files whose data has arrived since they were rendered for the start. */
  readonly #dirty = new Set<TemplateFile>();
  /** Whether the files have been written, and changes of their data matter. */
  #isRendered = false;
  #hasStarted = false;
  /** Whether the agent has restarted and does not know yet if the task still runs. If not, it starts from scratch. */
  #needsRecovery = false;
  /** Whether the current run of the task was prepared before the agent restarted. */
  #isResumed = false;
  /** Files that wait for the next update. */
  readonly #outdated = new Set<TemplateFile>();
  /** Files that contain a Vault secret that has been replaced since. */
  readonly #superseded = new Set<TemplateFile>();
  /** Whether the files were rendered with a Consul that the node no longer has. */
  #hasLostConsul = false;
  readonly #updates = new SerialQueue();
  /** Aborted when the files are replaced or released, which ends their updates. */
  #generation = new AbortController();
  #end = new AbortController();

  constructor(
    allocation: TemplatedAllocation,
    task: TaskHookContext,
    deps: TaskTemplatesDeps & { readonly share: AllocationShare; readonly functions: AgentFunctions },
  ) {
    this.#task = task;
    this.#deps = deps;
    const { job, group } = allocation.current();
    const { namespace, region } = job;
    this.#home = { namespace, region };
    this.#sandbox = deps.settings.disableFileSandbox ? 'off' : 'on';
    this.#allocation = allocation;
    this.#isRestored = allocation.isRestored;
    const { clock, consul, functions, share, store } = deps;
    const caller = new TaskCaller({ job, group: group.name, allocationId: allocation.id }, { task, clock });
    this.#vault = store && new VaultSource({ store, allocationId: allocation.id, task, share });
    this.#data = new TaskData({
      ...deps,
      consul: consul && new ConsulWatcher({ ...deps, api: consul, task }),
      vault: this.#vault,
      isRestored: allocation.isRestored,
      retries: deps.settings.nomadRetry.attempts,
      task,
      namespace,
      call: (request, signal) => functions.call(request, caller, signal),
      sandbox: this.#sandbox,
      retry: deps.settings.nomadRetry,
      waitMs: deps.settings.blockQueryWaitTimeMs,
      token: () => task.token(),
      onChange: (readers, change) => {
        this.#notices.noteCause(readers, change);
        this.#recordChange(readers);
      },
      onSuperseded: (file) => this.#superseded.add(file),
      catchUp: (signal) => this.#runInGeneration(signal, (either) => this.#catchUp(either)),
      onFailure: (failure) =>
        this.#outages.failed(failure, { hasStarted: this.#hasStarted, keepsFailing: () => this.#data.keepsFailing }),
    });
    this.#renderer = new TaskRenderer({
      ...deps,
      task,
      data: this.#data,
      hasConsul: consul !== undefined,
      hasLostConsul: () => this.#hasLostConsul,
      hasVault: store !== undefined,
      agentFunctions: functions.names,
      env: () => this.#env,
    });
    this.#notices = new ChangeNotices({ ...deps, task, memory: allocation });
    this.#outages = new OutageEvents(task);
    this.#changes = new CollectedChanges({ clock: deps.clock, onQuiet: (files) => void this.#update(files) });
  }

  async prepare({ env, signal }: TaskStartContext): Promise<Variables> {
    this.#env = { ...this.#allocation.references(), ...env };
    if (this.#needsRecovery || (this.#isResumed && (await this.#hasLostFiles()))) this.release();
    this.#isResumed = false;
    if (this.#end.signal.aborted) this.#end = new AbortController();
    const { restartPolicy } = this.#task.task();
    if (!this.#isRendered || restartPolicy?.renderTemplates === true) {
      // Templates with `once` must not get the data that they had before.
      if (this.#files.length > 0) this.#data.retain(this.#watched());
      this.#dropFiles();
      // An update that is writing must not overwrite the new files.
      await this.#updates.waitUntilDrained();
      if (this.#isRestored) await tokenOf(this.#task, { clock: this.#deps.clock, signal });
      await this.#open();
      this.#hasLostConsul = false;
      await this.#runInGeneration(signal, (either) => this.#writeForStart(this.#files, either));
      await rememberConsul(this.#allocation, this.#task.name, this.#deps.consul !== undefined);
    }
    await this.#runInGeneration(signal, (either) => this.#replaceStale(either));
    await this.#notices.drop();
    this.#secrets.keep('start');
    return envVariables(this.#files, this.#task);
  }

  async resume({ env }: TaskStartContext): Promise<Variables> {
    this.#env = { ...this.#allocation.references(), ...env };
    await this.#open();
    for (const file of this.#files.filter(({ block }) => block.env)) {
      await attributeFailure(file, async () => this.#renderer.hold(file, await file.written()));
    }
    for (const file of this.#files.filter(({ block }) => block.once)) {
      this.#data.follow(file, (await this.#vault?.loadUsed(file.block.destination)) ?? [], true);
      this.#data.freeze(file);
    }
    this.#hasLostConsul = this.#deps.consul === undefined && hadConsul(this.#allocation, this.#task.name);
    this.#isRendered = true;
    this.#hasStarted = true;
    this.#needsRecovery = true;
    this.#isResumed = true;
    const variables = envVariables(this.#files);
    if (this.#task.task().vault !== undefined) this.#secrets.restore(Object.values(variables));
    // Data may have changed while the agent was down. Data that has not arrived yet counts as a change when it does.
    void tokenOf(this.#task, { clock: this.#deps.clock, signal: this.#end.signal }).then(
      () => this.#update(this.#watched(), this.#notices.recall(this.#files)),
      () => undefined,
    );
    return variables;
  }

  async started(): Promise<void> {
    // Leases must be renewed even while the servers, which send the token, are down.
    const awaitsToken = this.#needsRecovery && this.#task.token() === undefined;
    if (awaitsToken && this.#task.task().vault !== undefined) void this.#update(this.#watched());
    this.#needsRecovery = false;
    if (this.#hasStarted) return;
    this.#hasStarted = true;
    const first = this.#files.filter(({ block }) => block.changeScript?.runOnFirstRender === true);
    // The task must not wait for its scripts, which may wait for the task.
    void Promise.all(first.map((file) => runChangeScript(file, { ...this.#deps, task: this.#task })));
  }

  secretValues(): Iterable<string> {
    return this.#secrets.values();
  }

  release(): void {
    this.#end.abort(new Error('the task has ended'));
    this.#dropFiles();
    this.#data.retain([]);
    this.#hasStarted = false;
    this.#needsRecovery = false;
  }

  #runInGeneration(signal: AbortSignal, work: (either: AbortSignal) => Promise<void>): Promise<void> {
    return withSignals([signal, this.#generation.signal], work);
  }

  /** Renders and writes files while the task waits. Rejects with CLIENT_HOOK_FAILED, or when the signal is aborted. */
  async #writeForStart(files: readonly TemplateFile[], signal: AbortSignal): Promise<void> {
    this.#isRendered = false;
    this.#data.dropStale();
    await this.#renderAll(files, signal);
    await this.#writeAll(files, signal);
    this.#secrets.keep('render');
    // The data of earlier templates and of those with `once` is no longer needed.
    this.#data.retain(this.#files);
    for (const file of files.filter(({ block }) => block.once)) {
      const keys = this.#data.freeze(file);
      await this.#vault?.saveUsed(file.block.destination, keys);
    }
    signal.throwIfAborted();
    this.#isRendered = true;
    // Data may have changed since the files were rendered.
    this.#recordChange(this.#files.filter((file) => this.#dirty.has(file)));
    this.#dirty.clear();
  }

  /** Writes the files again whose Vault secrets a start must not use. Rejects as `#writeForStart`. */
  async #replaceStale(signal: AbortSignal): Promise<void> {
    if (this.#vault === undefined) return;
    const replace = async (): Promise<void> => {
      // A secret may end while the task waits for another one.
      for (let stale = this.#stale(this.#files); stale.length > 0; stale = this.#stale(this.#files)) {
        signal.throwIfAborted();
        this.#data.retain(this.#files.filter((file) => !file.block.once || !stale.includes(file)));
        await this.#writeForStart(stale, signal);
      }
    };
    // Takes its turn among the updates, which would otherwise write the same files.
    await abortable(this.#updates.run(replace), signal);
  }

  #stale(files: readonly TemplateFile[]): readonly TemplateFile[] {
    return files.filter((file) => this.#superseded.has(file) || this.#data.isStale(file));
  }

  /** Writes the secrets of a new token as they arrive, without the `wait` of their templates. */
  async #catchUp(signal: AbortSignal): Promise<void> {
    while (this.#isRendered && !signal.aborted) {
      const ready = this.#stale(this.#watched()).filter((file) => !this.#data.isStale(file));
      if (ready.length > 0) void this.#update(ready);
      await this.#updates.waitUntilDrained();
      if (this.#updates.isBusy) continue;
      if (this.#stale(this.#watched()).length === 0) return;
      await this.#waitForNextChange(MISSING_AFTER_MS, signal);
    }
  }

  /** A reboot empties `secrets`. */
  async #hasLostFiles(): Promise<boolean> {
    for (const file of this.#files) if ((await file.written()) === undefined) return true;
    return false;
  }

  /**
   * Drops the templates and cancels all work on them. Their data stays, so that a task can restart during a server
   * outage.
   */
  #dropFiles(): void {
    this.#generation.abort(new Error('the templates are no longer used'));
    this.#generation = new AbortController();
    this.#changes.clear();
    this.#dirty.clear();
    this.#outdated.clear();
    this.#superseded.clear();
    this.#renderer.clear();
    this.#files = [];
    this.#isRendered = false;
  }

  /** Reads the templates. Rejects with CLIENT_HOOK_FAILED. */
  async #open(): Promise<void> {
    const { signal } = this.#generation;
    const files: TemplateFile[] = [];
    for (const block of this.#task.task().templates) {
      try {
        const file = await TemplateFile.open(block, { task: this.#task, sandbox: this.#sandbox });
        signal.throwIfAborted();
        this.#renderer.hold(file, undefined);
        files.push(file);
      } catch (error) {
        signal.throwIfAborted();
        if (error instanceof TemplatePathError) {
          throw hookFailure(TASK_EVENTS.hookFailed('template', error.message), 'stop', error);
        }
        throw templateFailure(`${block.source || '(dynamic)'}: ${errorMessage(error)}`);
      }
      if (block.source !== '') await nextTurn();
    }
    signal.throwIfAborted();
    this.#files = files;
  }

  /** Renders until no data is missing. Rejects with CLIENT_HOOK_FAILED, or when the signal is aborted. */
  async #renderAll(all: readonly TemplateFile[], signal: AbortSignal): Promise<void> {
    const { clock } = this.#deps;
    const missing = new Map<TemplateFile, readonly Dependency[]>();
    let files = all;
    let told = '';
    let tellMs = clock.monotonic() + MISSING_AFTER_MS;
    for (;;) {
      signal.throwIfAborted();
      for (const file of files) {
        const requests = await attributeFailure(file, () => this.#render(file, signal), signal);
        if (requests.length === 0) missing.delete(file);
        else missing.set(file, requests);
      }
      if (missing.size === 0) return;
      const failure = this.#data.failure([...missing.values()].flat());
      if (failure?.verdict !== undefined) throw templateFailure(failure.verdict);
      if (clock.monotonic() >= tellMs) {
        const awaited = [...missing.values()].flat().filter((request) => !this.#data.has(request));
        const text = missingText(awaited, this.#home, failure);
        if (awaited.length > 0 && text !== told) this.#task.note(TASK_EVENTS.template(text));
        told = text;
        tellMs = clock.monotonic() + MISSING_AFTER_MS;
      }
      await this.#waitForNextChange(tellMs - clock.monotonic(), signal);
      // Templates from before a restart may still have data of their own.
      files = all.filter((file) => this.#dirty.has(file) && !this.#data.isLoading(file));
    }
  }

  /** Waits for new data, or until an event about missing data is due. */
  async #waitForNextChange(ms: number, signal: AbortSignal): Promise<void> {
    await withDeadline({ clock: this.#deps.clock, timeoutMs: ms, signals: [signal] }, (over) =>
      this.#data.waitForNews(over),
    );
  }

  /** Renders a template with the available data. @returns the data that is missing */
  async #render(file: TemplateFile, signal: AbortSignal): Promise<readonly Dependency[]> {
    let wasStale = false;
    const missing = await this.#renderer.render(file, signal, () => {
      this.#dirty.delete(file);
      wasStale ||= this.#stale([file]).length > 0;
      this.#superseded.delete(file);
    });
    if (wasStale && missing.length > 0) this.#superseded.add(file);
    return missing;
  }

  /** Renders for a running task, which outlives a node that loses Vault or Consul. @returns whether it is complete */
  async #renderAgain(file: TemplateFile, signal: AbortSignal): Promise<boolean> {
    try {
      return (await this.#render(file, signal)).length === 0;
    } catch (error) {
      const reason = errorMessage(error);
      if (!isUnconfigured(reason)) throw error;
      this.#outages.reportUnconfigured(`${file.name}: ${reason}`);
      return false;
    }
  }

  #watched(): readonly TemplateFile[] {
    return this.#files.filter(({ block }) => !block.once);
  }

  /** @returns the files that are new or different */
  async #writeAll(files: readonly TemplateFile[], signal: AbortSignal): Promise<readonly TemplateFile[]> {
    const changed: TemplateFile[] = [];
    for (const file of files) {
      if (await attributeFailure(file, () => file.write())) changed.push(file);
      await nextTurn();
      signal.throwIfAborted();
      if (!file.block.env) this.#renderer.hold(file, undefined);
    }
    return changed;
  }

  #recordChange(readers: Iterable<TemplateFile>): void {
    if (this.#end.signal.aborted) return;
    for (const file of readers) {
      if (!this.#isRendered) this.#dirty.add(file);
      else if (!file.block.once) this.#changes.note(file, waitOf(file.block.wait, this.#deps.settings));
    }
  }

  /**
   * Re-renders templates, writes what has changed, and notifies the task. Never rejects.
   * @param untold - files whose notification is still pending
   */
  async #update(files: readonly TemplateFile[], untold: readonly TemplateFile[] = []): Promise<void> {
    const { signal } = this.#generation;
    for (const file of files) this.#outdated.add(file);
    // One update runs at a time, and the next takes all changes since, so that a storm of changes builds no backlog.
    const written = this.#updates.run(() => this.#rewriteOutdated(signal));
    try {
      await this.#notices.tell([...untold, ...(await written)], this.#end.signal);
    } catch (error) {
      if (!signal.aborted) this.#task.fail(TASK_EVENTS.killingBecause(errorMessage(error)));
    }
  }

  /** @returns the files that have changed */
  async #rewriteOutdated(signal: AbortSignal): Promise<readonly TemplateFile[]> {
    signal.throwIfAborted();
    const files = [...this.#outdated];
    this.#outdated.clear();
    const complete: TemplateFile[] = [];
    // The old file stays as long as data is missing.
    for (const file of files) {
      if (await attributeFailure(file, () => this.#renderAgain(file, signal), signal)) complete.push(file);
    }
    return this.#writeAll(complete, signal);
  }
}
