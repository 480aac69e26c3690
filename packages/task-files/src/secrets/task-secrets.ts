import type { AllocHookContext, TaskHook, TaskHookContext, TaskStartContext, Variables } from '@steppe/client';
import { TASK_EVENTS } from '@steppe/client';
import type { Task } from '@steppe/domain';
import { errorMessage } from '@steppe/domain';
import type { ProvidedSecret } from '@steppe/extension';
import type { Clock, Random } from '@steppe/runtime';
import { Backoff, sleep } from '@steppe/runtime';
import type { TaskCaller } from '../calls/task-caller.js';
import { InvalidCall } from '../calls/task-caller.js';
import { readTaskFile, writeTaskFile } from '../files/task-file.js';
import type { TaskPath } from '../files/task-path.js';
import { tokenOf } from '../templates/task-data.js';
import type { SecretProviders } from './secret-providers.js';

export interface TaskSecretsDeps {
  readonly allocation: Pick<AllocHookContext, 'interpolate' | 'isRestored'>;
  readonly task: Pick<TaskHookContext, 'task' | 'token' | 'note' | 'folders'>;
  readonly providers: SecretProviders;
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
const MAX_SAVED_BYTES = 1_024 * 1_024;

/** Supplies the values of `${secret.NAME.KEY}` for one task. A secret is read once, or again at a start after its TTL. */
export class TaskSecrets implements TaskHook {
  readonly #deps: TaskSecretsDeps;
  readonly #secrets = new Map<string, { readonly values: Variables; readonly untilMs: number }>();

  constructor(deps: TaskSecretsDeps) {
    this.#deps = deps;
  }

  async setUp({ signal }: Pick<TaskStartContext, 'signal'>): Promise<void> {
    const { allocation, clock, task } = this.#deps;
    let length = 0;
    for (const block of task.task().secrets) {
      let secret = this.#secrets.get(block.name);
      if (secret === undefined || clock.monotonic() >= secret.untilMs) {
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
    return Object.fromEntries(
      [...this.#secrets].flatMap(([name, { values }]) =>
        Object.entries(values).map(([key, value]) => [`secret.${name}.${key}`, value]),
      ),
    );
  }

  /** Saves the variables that contain secrets, so that a restarted agent knows them without waiting for providers. */
  async prepare({ env }: TaskStartContext): Promise<undefined> {
    const saved = this.#withSecrets(env);
    if (Object.keys(saved).length === 0) return;
    await writeTaskFile(this.#file(), Buffer.from(JSON.stringify(saved)), { mode: 0o600 });
  }

  async resume(): Promise<Variables | undefined> {
    const bytes = await readTaskFile(this.#file());
    if (bytes === undefined || bytes.length > MAX_SAVED_BYTES) return undefined;
    try {
      return this.#withSecrets(JSON.parse(bytes.toString()) as Readonly<Record<string, unknown>>);
    } catch {
      throw new Error('the saved variables with secrets cannot be read');
    }
  }

  /** Retries until the secret is there. Rejects when the signal is aborted. */
  async #read({ name, provider, path, config, env }: SecretBlock, signal: AbortSignal): Promise<ProvidedSecret> {
    const { allocation, caller, clock, inTurn, providers, random, task } = this.#deps;
    // Job validation allows `config` only for the built-in providers, and `env` only for the others.
    const parameters = Object.entries({ ...config, ...env }).flatMap(([key, value]) =>
      typeof value === 'string' ? [[key, allocation.interpolate(value)] as const] : [],
    );
    const request = { path: allocation.interpolate(path), parameters: Object.fromEntries(parameters) };
    const backoff = new Backoff(RETRY, random);
    let told = { text: '', atMs: Number.NEGATIVE_INFINITY };
    for (;;) {
      try {
        return await inTurn(() => providers.read(provider, request, caller, signal), signal);
      } catch (error) {
        if (signal.aborted || error instanceof InvalidCall) throw error;
        const text = `Waiting for secret "${name}": ${errorMessage(error)}`;
        if (text !== told.text && clock.monotonic() - told.atMs >= EVENT_EVERY_MS) {
          task.note({ ...TASK_EVENTS.template(text), type: 'Secret' });
          told = { text, atMs: clock.monotonic() };
        }
      }
      await sleep(clock, backoff.next(), { signal });
    }
  }

  /** Selects the variables whose definition refers to a secret. The task can write to the saved ones. */
  #withSecrets(variables: Readonly<Record<string, unknown>>): Variables {
    return Object.fromEntries(
      Object.entries(this.#deps.task.task().env).flatMap(([name, definition]) => {
        const value = variables[name];
        return definition.includes('${secret.') && typeof value === 'string' ? [[name, value]] : [];
      }),
    );
  }

  #file(): TaskPath {
    return { root: this.#deps.task.folders().root, path: 'secrets/.secret-env.json' };
  }
}
