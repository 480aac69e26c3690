import type { AllocHookContext, TaskHook, TaskHookContext, TaskStartContext, Variables } from '@steppe/client';
import { TASK_EVENTS } from '@steppe/client/internal';
import type { Task } from '@steppe/domain';
import type { ProvidedSecret, SecretRequest } from '@steppe/extension';
import type { Clock, Random } from '@steppe/runtime';
import { retry } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { InvalidCall, type TaskCaller } from '../calls/task-caller.js';
import { tokenOf } from '../templates/task-data.js';
import { loadSecrets, saveSecrets } from './saved-secrets.js';
import type { SecretProviders } from './secret-providers.js';
import { secretVariables } from './secret-variables.js';
import { STORE_PROVIDER } from './store-failure.js';
import type { VaultBlocks } from './vault-blocks.js';

export interface TaskSecretsDeps {
  readonly allocation: Pick<AllocHookContext, 'interpolate' | 'isRestored'>;
  readonly task: Pick<TaskHookContext, 'task' | 'token' | 'note' | 'folders'>;
  readonly providers: SecretProviders;
  readonly vault: Pick<VaultBlocks, 'read' | 'renew' | 'release'>;
  readonly caller: TaskCaller;
  readonly inTurn: <T>(read: () => Promise<T>, signal: AbortSignal) => Promise<T>;
  readonly clock: Clock;
  readonly random: Random;
}

type SecretBlock = Task['secrets'][number];

const RETRY = { baseMs: 250, maxMs: 10_000, spread: [1, 1.25] } as const;
/** Minimum time between the events about a secret, whose errors may differ each time. */
const EVENT_EVERY_MS = 60_000;
const MAX_TOTAL_LENGTH = 4 * 1_024 * 1_024;
const MAX_REQUEST_LENGTH = 4_096;

const referencesIn = (settings: unknown): readonly string[] =>
  JSON.stringify(settings).match(/(?<=(?<!\$)\$\{)secret\.[^${}]*(?=\})/g) ?? [];

/** Supplies the values of `${secret.NAME.KEY}` for one task. A secret is read once, or again at a start after its TTL. */
export class TaskSecrets implements TaskHook {
  readonly #deps: TaskSecretsDeps;
  readonly #secrets = new Map<string, { readonly values: Variables; readonly untilMs: number }>();
  /** For a task that an earlier agent started, until its next start. */
  #restored: Variables = {};
  #restoredVariables: Variables = {};

  constructor(deps: TaskSecretsDeps) {
    this.#deps = deps;
  }

  async setUp({ signal }: Pick<TaskStartContext, 'signal'>): Promise<void> {
    const { allocation, clock, task, vault } = this.#deps;
    let length = 0;
    this.#restored = {};
    for (const block of task.task().secrets) {
      let secret = this.#secrets.get(block.name);
      if (this.#isOfVault(block)) {
        secret = { values: await vault.read(block.name, this.#requestOf(block), signal), untilMs: 0 };
        this.#requireKeys(block, secret.values);
      } else if (secret === undefined || clock.monotonic() >= secret.untilMs) {
        if (allocation.isRestored) await tokenOf(task, { clock, signal });
        const { values, ttlMs = Number.POSITIVE_INFINITY } = await this.#read(block, signal);
        secret = { values, untilMs: clock.monotonic() + ttlMs };
      }
      length += JSON.stringify(secret.values).length;
      if (length > MAX_TOTAL_LENGTH) throw new Error('the secrets of the task are larger than 4 MiB');
      this.#secrets.set(block.name, secret);
    }
  }

  references(): Variables {
    const read = [...this.#secrets].flatMap(([name, { values }]) =>
      Object.entries(values).map(([key, value]) => [`secret.${name}.${key}`, value] as const),
    );
    return { ...this.#restored, ...Object.fromEntries(read) };
  }

  *secretValues(): Iterable<string> {
    for (const { values } of this.#secrets.values()) yield* Object.values(values);
    for (const values of [this.#restored, this.#restoredVariables]) yield* Object.values(values);
  }

  /** Saves what the task uses, so that a restarted agent knows it without waiting for providers. */
  async prepare({ env }: TaskStartContext): Promise<undefined> {
    const { task } = this.#deps;
    const inConfig = new Set(referencesIn(task.task().config));
    const references = Object.fromEntries(Object.entries(this.references()).filter(([name]) => inConfig.has(name)));
    await saveSecrets(task.folders().root, { variables: secretVariables(task.task(), env), references });
  }

  async resume(): Promise<Variables | undefined> {
    const { task, vault } = this.#deps;
    for (const block of task.task().secrets)
      if (this.#isOfVault(block)) vault.renew(block.name, this.#requestOf(block));
    const saved = await loadSecrets(task.folders().root);
    this.#restored = saved?.references ?? {};
    this.#restoredVariables = saved?.variables ?? {};
    return saved?.variables;
  }

  release(): void {
    this.#deps.vault.release();
  }

  /** An extension may have taken the name. */
  #isOfVault({ provider }: SecretBlock): boolean {
    return provider === STORE_PROVIDER && !this.#deps.providers.has(provider);
  }

  /** Retries until the secret is there. Rejects when the signal is aborted. */
  async #read(block: SecretBlock, signal: AbortSignal): Promise<ProvidedSecret> {
    const { caller, clock, inTurn, providers, random, task } = this.#deps;
    const { name, provider } = block;
    const request = this.#requestOf(block);
    let told = { text: '', atMs: Number.NEGATIVE_INFINITY };
    const onRetry = (error: unknown): void => {
      const text = `Waiting for secret "${name}": ${errorMessage(error)}`;
      if (text !== told.text && clock.monotonic() - told.atMs >= EVENT_EVERY_MS) {
        task.note({ ...TASK_EVENTS.template(text), type: 'Secret' });
        told = { text, atMs: clock.monotonic() };
      }
    };
    return retry(
      { clock, random, signal, backoff: RETRY, isRetryable: (error) => !(error instanceof InvalidCall), onRetry },
      async () => {
        const secret = await inTurn(() => providers.read(provider, request, caller, signal), signal);
        this.#requireKeys(block, secret.values);
        return secret;
      },
    );
  }

  #requireKeys({ name }: SecretBlock, values: Variables): void {
    const task = this.#deps.task.task();
    const prefix = `secret.${name}.`;
    const keys = referencesIn([task.env, task.config]).flatMap((each) =>
      each.startsWith(prefix) ? each.slice(prefix.length) : [],
    );
    const missing = keys.find((key) => !Object.hasOwn(values, key));
    if (missing !== undefined) throw new Error(`it has no key "${missing}"`);
  }

  /** @throws InvalidCall if the request is too large */
  #requestOf({ name, path, config, env }: SecretBlock): SecretRequest {
    let length = 0;
    const interpolate = (template: string, key = ''): string => {
      const value = this.#deps.allocation.interpolate(template);
      length += key.length + value.length;
      if (length <= MAX_REQUEST_LENGTH) return value;
      throw new InvalidCall(`path and parameters of secret "${name}" are longer than ${MAX_REQUEST_LENGTH} characters`);
    };
    // Job validation allows `config` only for the built-in providers, and `env` only for the others.
    const parameters = Object.entries({ ...config, ...env }).flatMap(([key, value]) =>
      typeof value === 'string' ? [[key, interpolate(value, key)] as const] : [],
    );
    return { path: interpolate(path), parameters: Object.fromEntries(parameters) };
  }
}
