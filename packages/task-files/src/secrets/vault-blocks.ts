import { hookFailure, type TaskHookContext, type Variables } from '@steppe/client';
import { TASK_EVENTS } from '@steppe/client/internal';
import type { SecretRequest } from '@steppe/extension';
import type { SecretStore, StoredSecret, StoreFailure, StoreTask } from '@steppe/extension/internal';
import { sleep, type Clock, type Timer } from '@steppe/runtime';
import { SecretRecords } from './secret-records.js';
import { finalText, missingCause } from './store-failure.js';

export interface VaultBlocksDeps extends Pick<StoreTask, 'allocationId' | 'inTurn'> {
  /** `undefined` if the node has no Vault. */
  readonly store: SecretStore | undefined;
  readonly task: Pick<TaskHookContext, 'name' | 'folders' | 'note' | 'state' | 'rollingRestart'>;
  readonly clock: Clock;
}

/** Delay before a waiting task gets an event, and the minimum time between such events. */
const MISSING_AFTER_MS = 3_000;
const RESTART_RETRY_MS = 5_000;

/** Reads the `secret` blocks of one task from Vault, and renews their leases. */
export class VaultBlocks {
  readonly #deps: VaultBlocksDeps;
  readonly #records: SecretRecords;
  /** By path, so that equal blocks share a lease. */
  readonly #secrets = new Map<string, StoredSecret>();
  readonly #renewals = new Map<StoredSecret, AbortController>();

  constructor(deps: VaultBlocksDeps) {
    this.#deps = deps;
    this.#records = new SecretRecords(deps.task, 'block');
  }

  /** Waits for as long as Vault is down. Rejects with CLIENT_HOOK_FAILED, or when the signal is aborted. */
  async read(name: string, request: SecretRequest, signal: AbortSignal): Promise<Variables> {
    const { clock, task } = this.#deps;
    const secret = this.#open(request);
    if (secret === undefined) throw new Error(`secret "${name}" needs Vault, which this node has not configured`);
    this.#renewals.get(secret)?.abort();
    const label = `vault.read(${pathOf(request)})`;
    let cause: string | undefined;
    let told = '';
    let timer: Timer;
    const tell = (): void => {
      const text = `Missing: ${label}${cause === undefined ? '' : ` (${cause})`}`;
      if (text !== told) task.note(TASK_EVENTS.template(text));
      told = text;
      timer = clock.setTimer(MISSING_AFTER_MS, tell);
    };
    const failed = (failure: StoreFailure): void => {
      cause = missingCause(failure);
      if (!failure.isFinal) return;
      throw hookFailure(TASK_EVENTS.killingBecause(`Template failed: ${finalText(label, failure)}`), 'fail');
    };
    timer = clock.setTimer(MISSING_AFTER_MS, tell);
    try {
      const values = await secret.values({ engine: request.parameters['engine'], failed }, signal);
      this.renew(name, request);
      return values;
    } finally {
      timer.cancel();
    }
  }

  /** Keeps the lease of a block alive, also one from before the agent restarted. */
  renew(name: string, request: SecretRequest): void {
    const secret = this.#open(request);
    if (secret === undefined) return;
    const end = new AbortController();
    this.#renewals.get(secret)?.abort();
    this.#renewals.set(secret, end);
    void this.#renewUntilEnding(name, secret, end.signal);
  }

  /** Ends the renewals, and revokes nothing. */
  release(): void {
    for (const end of this.#renewals.values()) end.abort();
    this.#renewals.clear();
    this.#secrets.clear();
  }

  async #renewUntilEnding(name: string, secret: StoredSecret, signal: AbortSignal): Promise<void> {
    if (!(await secret.renew(signal)) || signal.aborted) return;
    const { clock, task } = this.#deps;
    const cause = TASK_EVENTS.restartSignaled(`Secret "${name}" is expiring and cannot be renewed`);
    // A task that is still starting has the old secret too, but can only be restarted once it runs.
    while (!signal.aborted && task.state().state !== 'dead') {
      try {
        await task.rollingRestart(cause);
        return;
      } catch {
        await sleep(clock, RESTART_RETRY_MS, { signal }).catch(() => undefined);
      }
    }
  }

  #open(request: SecretRequest): StoredSecret | undefined {
    const { allocationId, inTurn, store, task } = this.#deps;
    const path = pathOf(request);
    const holder = { allocationId, name: task.name, record: this.#records.of(path), inTurn };
    const secret = this.#secrets.get(path) ?? store?.open({ operation: 'read', path, values: {} }, holder);
    if (secret !== undefined) this.#secrets.set(path, secret);
    return secret;
  }
}

const pathOf = ({ path }: SecretRequest): string => path.replace(/^\/+/, '').replace(/(?<!\/)\/+$/, '');
