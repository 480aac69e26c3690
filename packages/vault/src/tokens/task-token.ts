import {
  hookFailure,
  type TaskHook,
  type TaskHookContext,
  type TaskStartContext,
  type Variables,
} from '@steppe/client';
import { TASK_EVENTS } from '@steppe/client/internal';
import type { CatchUp } from '@steppe/extension/internal';
import { raceDeadline, SerialQueue, withSignals } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { EventEmitter, once } from 'node:events';
import { causeOf } from '../connection/vault-api.js';
import { applyChangeMode } from './change-mode.js';
import type { TokenFiles } from './token-files.js';
import { TokenKeeper, type TokenKeeperDeps } from './token-keeper.js';
import type { HeldToken } from './token-life.js';
import { LoginRefused } from './token-requests.js';
import type { VaultSession } from './vault-sessions.js';
import { WaitingEvents } from './waiting-events.js';

export interface TaskTokenDeps extends Omit<TokenKeeperDeps, 'onToken' | 'onFailure' | 'onChecked'> {
  readonly task: Pick<TaskHookContext, 'task' | 'state' | 'running' | 'rollingRestart' | 'note'>;
  readonly files: TokenFiles;
  /** `vault.namespace` of the agent. */
  readonly namespace: string;
}

/** How long a task waits for a slow Vault before an event says so. */
const PATIENCE_MS = 3_000;
/** How long a start waits for Vault to confirm a token that the task already has. */
const CHECK_WAIT_MS = 2_000;
/** How long `change_signal` waits for the files of templates. */
const SIGNAL_WAIT_MS = 15_000;

/** Gives one task a Vault token before it starts, and keeps it supplied. Nothing here ends a running task. */
export class TaskToken implements TaskHook, VaultSession {
  readonly #deps: TaskTokenDeps;
  readonly #waiting: WaitingEvents;
  /** `result` has the error of a request that failed. */
  readonly #events = new EventEmitter<{ result: [error?: unknown]; replaced: [] }>().setMaxListeners(0);
  readonly #catchUps = new Map<AbortSignal, CatchUp>();
  /** `undefined` while the task neither runs nor is about to. */
  #keeper: TokenKeeper | undefined;
  /** The latest token, also without a keeper. */
  #token: HeldToken | undefined;
  /** The token that the current run knows of; empty if it is not known which. */
  #announced: string | undefined;
  /** The token in the environment of the latest run. */
  #startedWith = '';
  /** Whether `setUp` waits for a token. */
  #isSettingUp = false;
  /** Serialized, so that an earlier token cannot overwrite a later one. */
  readonly #writes = new SerialQueue();

  constructor(deps: TaskTokenDeps) {
    this.#deps = deps;
    this.#waiting = new WaitingEvents(deps.task, deps);
  }

  async token(signal: AbortSignal): Promise<string> {
    // A token that is not renewed may expire while its task waits for secrets.
    if (this.#keeper?.isLive === false && this.#deps.task.state().state === 'pending') this.#attend('start');
    while (this.#token === undefined || this.#token.plan === 'invalid') await this.#waitForNextResult(signal);
    return this.#token.value;
  }

  onReplaced(listener: () => void, signal: AbortSignal): void {
    if (signal.aborted) return;
    this.#events.on('replaced', listener);
    signal.addEventListener('abort', () => this.#events.off('replaced', listener), { once: true });
  }

  current(): string | undefined {
    return this.#token?.plan === 'invalid' ? undefined : this.#token?.value;
  }

  doubt(): void {
    this.#keeper?.doubt();
  }

  replaceIfEnding(withinMs: number): number {
    return this.#keeper?.replaceIfEnding(withinMs) ?? 0;
  }

  runBeforeSignal(catchUp: CatchUp, signal: AbortSignal): void {
    if (signal.aborted) return;
    this.#catchUps.set(signal, catchUp);
    signal.addEventListener('abort', () => this.#catchUps.delete(signal), { once: true });
  }

  async setUp({ signal }: Pick<TaskStartContext, 'signal'>): Promise<void> {
    this.#announced = undefined;
    if (this.#token === undefined) await this.#load();
    signal.throwIfAborted();
    const keeper = this.#attend('start');
    const patience = this.#deps.clock.setTimer(PATIENCE_MS, () => {
      if (!this.#waiting.hasReported) this.#waiting.report('there is no response yet');
    });
    this.#waiting.reset();
    this.#isSettingUp = true;
    try {
      if (keeper.isLive) {
        keeper.check();
        await this.#waitAtMost(CHECK_WAIT_MS, (late) =>
          withSignals([signal, late], (either) => this.#waitForNextResult(either)),
        );
        signal.throwIfAborted();
      }
      while (!keeper.isLive) {
        const error = await this.#waitForNextResult(signal);
        if (!(error instanceof LoginRefused)) continue;
        const event = TASK_EVENTS.killingBecause(`Vault: failed to derive vault token: ${error.message}`);
        throw hookFailure({ ...event, details: { fails_task: 'true' } }, 'fail', error);
      }
    } finally {
      this.#isSettingUp = false;
      patience.cancel();
    }
  }

  references(): Variables {
    const { namespace, task } = this.#deps;
    if (this.#token === undefined || task.task().vault?.env !== true) return {};
    return { VAULT_TOKEN: this.#token.value, ...(namespace !== '' && { VAULT_NAMESPACE: namespace }) };
  }

  secretValues(): readonly string[] {
    return [this.#token?.value ?? '', this.#startedWith];
  }

  async prepare(): Promise<Variables> {
    const variables = this.references();
    this.#startedWith = this.#token?.value ?? '';
    this.#announced = this.#token?.value;
    await this.#save();
    await this.#deliver();
    return variables;
  }

  async resume(): Promise<Variables> {
    const isChangePending = await this.#load();
    this.#startedWith = this.#token?.value ?? '';
    this.#announced = isChangePending ? '' : (this.#token?.value ?? '');
    // The agent may have stopped between the record and the files.
    if (isChangePending) await this.#deliverToRunning();
    this.#attend('resume');
    return this.references();
  }

  /** The token may have been replaced while the task was starting. */
  async started(): Promise<void> {
    // Not awaited, because a restart waits for the hooks.
    void this.#announce();
  }

  release(): void {
    this.#keeper?.stop();
    this.#keeper = undefined;
  }

  /** Removes the token from the disk, when the allocation has ended. Never rejects. */
  discard(): Promise<void> {
    this.release();
    this.#token = undefined;
    return this.#writes.run(() => this.#deps.files.discard());
  }

  #attend(kind: 'start' | 'resume'): TokenKeeper {
    this.#keeper ??= new TokenKeeper(
      { token: this.#token, mayExpire: this.#deps.task.task().vault?.allowTokenExpiration === true },
      {
        ...this.#deps,
        onToken: (token, earlier) => this.#take(token, earlier),
        onFailure: (error) => this.#reportFailure(error),
        onChecked: () => this.#events.emit('result'),
      },
    );
    this.#keeper.attend(kind);
    this.#token = this.#keeper.token;
    return this.#keeper;
  }

  async #take(token: HeldToken, earlier: HeldToken | undefined): Promise<void> {
    const isNew = token.value !== earlier?.value;
    this.#token = token;
    if (this.#keeper?.isLive === true) this.#waiting.end();
    if (isNew && (earlier !== undefined || this.#announced !== undefined)) this.#events.emit('replaced');
    this.#events.emit('result');
    const isChange = isNew && this.#announced !== undefined;
    await Promise.all([this.#save(), isChange && this.#deliverToRunning()]);
    // Not awaited, because the token has to be renewed while the task restarts.
    if (isChange) void this.#announce();
  }

  #reportFailure(error: unknown): void {
    const failsStart = error instanceof LoginRefused && this.#isSettingUp;
    if (this.#keeper?.isLive === false && !failsStart) this.#waiting.report(causeOf(error));
    this.#events.emit('result', error);
  }

  /** Never rejects. */
  async #announce(): Promise<void> {
    const { task } = this.#deps;
    const token = this.#token;
    // A signal must not arrive before the files.
    if (task.task().vault?.changeMode === 'signal' && token?.value !== this.#announced) {
      const catchUps = [...new Set(this.#catchUps.values())];
      await this.#waitAtMost(SIGNAL_WAIT_MS, (late) => Promise.all(catchUps.map((catchUp) => catchUp(late))));
    }
    await this.#writes.waitUntilDrained();
    if (token === undefined || token.value !== this.current() || token.value === this.#announced) return;
    if (task.running() === undefined) return;
    this.#announced = token.value;
    await Promise.all([applyChangeMode(task), this.#save()]);
  }

  /** Waits until the work has settled, or the time is over. Never rejects. */
  async #waitAtMost(ms: number, work: (late: AbortSignal) => Promise<unknown>): Promise<void> {
    await raceDeadline({ clock: this.#deps.clock, timeoutMs: ms }, work).catch(() => undefined);
  }

  async #waitForNextResult(signal: AbortSignal): Promise<unknown> {
    const [error]: unknown[] = await once(this.#events, 'result', { signal }).catch(() =>
      Promise.reject(signal.reason),
    );
    return error;
  }

  /** Never rejects. @returns whether a change of the token is pending */
  async #load(): Promise<boolean> {
    const { files, logger } = this.#deps;
    try {
      const record = await files.load();
      this.#token ??= record?.token;
      return record?.isChangePending === true;
    } catch (error) {
      logger.warn('failed to read stored Vault token', { error: errorMessage(error) });
      return false;
    }
  }

  /** Never rejects: without the record, a restarted agent logs in again. */
  async #save(): Promise<void> {
    const { files, logger } = this.#deps;
    await this.#writes
      .run(async () => {
        const token = this.#token;
        const isChangePending = this.#announced !== undefined && this.#announced !== token?.value;
        if (token !== undefined) await files.save({ token, isChangePending });
      })
      .catch((error: unknown) => logger.warn('failed to store Vault token', { error: errorMessage(error) }));
  }

  async #deliver(): Promise<void> {
    const { files, task } = this.#deps;
    await this.#writes
      .run(async () => {
        const isVisible = task.task().vault?.disableFile === false;
        if (this.#token !== undefined) await files.deliver(this.#token.value, { isVisible });
      })
      .catch((error: unknown) => {
        throw new Error(`failed to write Vault token: ${errorMessage(error)}`, { cause: error });
      });
  }

  async #deliverToRunning(): Promise<void> {
    const { task } = this.#deps;
    await this.#deliver().catch((error: unknown) => task.note(TASK_EVENTS.hookFailed('vault', errorMessage(error))));
  }
}
