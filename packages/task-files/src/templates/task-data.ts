import type { TaskApiReply, TaskHookContext } from '@steppe/client';
import { TASK_EVENTS } from '@steppe/client/internal';
import type { CatchUp, Staleness, StoredSecret } from '@steppe/extension/internal';
import { Deferred, sleep, type Clock } from '@steppe/runtime';
import { onAbort } from '@steppe/runtime/internal';
import { requestName, type DataAnswer, type DataReplies, type VariablePlace } from '@steppe/template';
import { errorMessage } from '@steppe/values';
import { readTaskFile } from '../files/task-file.js';
import { taskPath } from '../files/task-path.js';
import { callName, type CallResult } from './agent-functions.js';
import { apiSource, type ApiSource } from './api-source.js';
import type { DataChange } from './change-causes.js';
import { consulSource } from './consul-source.js';
import type { ConsulWatcher } from './consul-watcher.js';
import { countedFailure, worstFailure, type DataFailure } from './data-failure.js';
import {
  MAX_CALLS,
  requestKey,
  type CallRequest,
  type Dependency,
  type EncodedData,
  type RenderRequest,
} from './render/render-messages.js';
import type { AllocationShare } from './shares/template-shares.js';
import type { VaultSource } from './vault-source.js';
import { watchCall } from './watched-call.js';
import { watchSource, type SourceListener, type WatchedSourceDeps } from './watched-source.js';

export interface TaskDataDeps<Reader> extends WatchedSourceDeps {
  readonly task: TaskHookContext;
  readonly share: AllocationShare;
  readonly namespace: string;
  /** `undefined` if the node has no Consul. */
  readonly consul: ConsulWatcher | undefined;
  /** `undefined` if the node has no Vault. */
  readonly vault: VaultSource | undefined;
  /** Whether the agent has restarted, so that the token of the task has yet to arrive. */
  readonly isRestored: boolean;
  /** Retries of the API and of calls, after which a waiting task fails; 0 for any number. */
  readonly retries: number;
  readonly call: (request: CallRequest, signal: AbortSignal) => Promise<CallResult>;
  /** Whether files must belong to the task. */
  readonly sandbox: 'on' | 'off';
  /** Called when data has arrived or changed. @param readers - who uses it */
  readonly onChange: (readers: ReadonlySet<Reader>, change: DataChange) => void;
  /** Called when a Vault secret has been replaced, and a start must not use what the reader made of the old one. */
  readonly onSuperseded: (reader: Reader) => void;
  readonly catchUp: CatchUp;
  /** Called after each attempt that has failed. */
  readonly onFailure: (failure: DataFailure) => void;
}

interface Followed<Reader> {
  readonly key: string;
  readonly kind: Dependency['kind'];
  readonly readers: Set<Reader>;
  readonly end: AbortController;
  /** `undefined` while it has not arrived, or does not exist yet. */
  data: EncodedData | undefined;
  /** Whether the first attempt to read it is still under way. */
  isLoading: boolean;
  /** Only for data of Vault. */
  secret?: StoredSecret | undefined;
}

/** How often a file is read again, milliseconds. */
const FILE_POLL_MS = 2_000;
/** From this many first reads on, a template waits for them instead of being rendered after each one. */
const MANY_LOADING = 32;
/** More would displace the other events of the task. */
const MAX_FILTER_WARNINGS = 3;

/**
 * The dependencies of one task's templates. They are fetched in the background, and again whenever they change. The
 * cost of a change does not depend on how many are watched.
 */
export class TaskData<Reader> {
  readonly #deps: TaskDataDeps<Reader>;
  readonly #followed = new Map<string, Followed<Reader>>();
  /** What each reader uses. */
  readonly #used = new Map<Reader, Set<Followed<Reader>>>();
  readonly #failures = new Map<Followed<Reader>, DataFailure>();
  readonly #calls = new Set<Followed<Reader>>();
  /** Readers whose secrets are renewed, but not watched. */
  readonly #frozen = new Set<Reader>();
  /** The prefixes of variables that the task has been warned about. */
  readonly #filtered = new Set<string>();
  #changed = new Deferred<void>();

  constructor(deps: TaskDataDeps<Reader>) {
    this.#deps = deps;
  }

  /** The data for rendering the template of a reader. */
  snapshot(reader: Reader): Pick<RenderRequest, 'data' | 'otherData'> {
    const used = [...(this.#used.get(reader) ?? [])];
    // A file may contain the secrets that another template has written.
    const readsFiles = used.some(({ kind }) => kind === 'file');
    const others = readsFiles ? [...this.#followed.values()].filter(({ kind }) => kind !== 'file') : [];
    return { data: dataByKey(used), otherData: dataByKey(others) };
  }

  /** The data that may hold secret values. */
  secrets(): ReadonlyMap<string, EncodedData> {
    return dataByKey(
      [...this.#followed.values()].filter(({ kind }) => kind === 'secret' || kind === 'call' || kind === 'ca'),
    );
  }

  /** Adds a reader to requested data that has already arrived for others. @returns whether there is any */
  join(reader: Reader, requests: readonly Dependency[]): boolean {
    const arrived = requests
      .flatMap((request) => this.#followed.get(requestKey(request)) ?? [])
      .filter(({ data, readers }) => data !== undefined && !readers.has(reader));
    for (const followed of arrived) this.#use(followed, reader);
    return arrived.length > 0;
  }

  /**
   * Watches what a reader uses now, and drops what only this reader used before.
   * @param isComplete - whether the rendering had all its data. If not, it may have stopped before secrets that it will
   * use again, and that must not be issued anew.
   * @throws an `Error` that names the exceeded limit
   */
  follow(reader: Reader, requests: readonly Dependency[], isComplete: boolean): void {
    const wanted = new Map(requests.map((request) => [requestKey(request), request]));
    for (const followed of this.#used.get(reader) ?? []) {
      const isKept = !isComplete && isOfVault(followed) && (followed.isLoading || followed.data !== undefined);
      if (isKept || wanted.has(followed.key)) continue;
      this.#leave(followed, reader);
      if (followed.readers.size === 0 && isOfVault(followed)) this.#deps.vault?.forget(followed.key);
    }
    for (const [key, request] of wanted) this.#use(this.#followed.get(key) ?? this.#start(key, request), reader);
    if (wanted.size === 0) this.#used.delete(reader);
  }

  /** Whether so much of a reader's data is still loading that rendering it now would be wasted. */
  isLoading(reader: Reader): boolean {
    let count = 0;
    for (const { isLoading } of this.#used.get(reader) ?? []) {
      if (isLoading) count += 1;
      if (count === MANY_LOADING) return true;
    }
    return false;
  }

  has(request: Dependency): boolean {
    return this.#followed.get(requestKey(request))?.data !== undefined;
  }

  /** Resolves when data has arrived or a failure needs action since the last call, or when the signal of any caller aborts. */
  async waitForNews(signal: AbortSignal): Promise<void> {
    const news = this.#changed;
    // A promise that stayed pending would retain every caller that has given up.
    const unsubscribe = onAbort(signal, () => news.resolve());
    await news.promise;
    unsubscribe();
    // Another caller may have consumed the same notification.
    if (this.#changed === news) this.#changed = new Deferred();
  }

  /** The worst failure among the watched data; of Vault's, only those that are missing count. */
  failure(missing: readonly Dependency[]): DataFailure | undefined {
    if (this.#failures.size === 0) return undefined;
    const keys = new Set(missing.map(requestKey));
    const counted = [...this.#failures].filter(([followed]) => !isOfVault(followed) || keys.has(followed.key));
    return worstFailure(counted.map(([, failure]) => failure));
  }

  /** Whether any data has failed more than once in a row. */
  get keepsFailing(): boolean {
    for (const { attempts } of this.#failures.values()) if (attempts > 1) return true;
    return false;
  }

  /** Stops watching data for all other readers. The records of their Vault secrets stay, for a later start. */
  retain(readers: readonly Reader[]): void {
    const retained = new Set(readers);
    for (const [reader, used] of this.#used) {
      if (retained.has(reader)) continue;
      for (const followed of used) this.#leave(followed, reader);
      this.#used.delete(reader);
      this.#frozen.delete(reader);
    }
  }

  /**
   * Stops watching the data of a reader, but keeps renewing its Vault secrets.
   * @returns the keys of their requests
   */
  freeze(reader: Reader): readonly string[] {
    const used = this.#used.get(reader) ?? new Set();
    for (const followed of used) if (!isOfVault(followed)) this.#leave(followed, reader);
    if (used.size > 0) this.#frozen.add(reader);
    return Array.from(used, ({ key }) => key);
  }

  /** Whether a reader uses a Vault secret that a start must not use. */
  isStale(reader: Reader): boolean {
    return [...(this.#used.get(reader) ?? [])].some(({ secret }) => this.#matters(secret?.staleness?.(), reader));
  }

  /** Makes stale Vault secrets count as missing until they have been read again. */
  dropStale(): void {
    for (const followed of this.#followed.values()) {
      if (followed.secret?.staleness?.() === undefined) continue;
      followed.data = undefined;
      const failure = this.#failures.get(followed);
      // The refusals may have been those of an earlier token.
      if (failure !== undefined) this.#failures.set(followed, { ...failure, verdict: undefined });
    }
  }

  #matters(staleness: Staleness | undefined, reader: Reader): boolean {
    return staleness === 'ended' || (staleness === 'outdated' && !this.#frozen.has(reader));
  }

  #use(followed: Followed<Reader>, reader: Reader): void {
    if (!followed.readers.has(reader)) followed.secret?.wake?.();
    followed.readers.add(reader);
    this.#used.set(reader, (this.#used.get(reader) ?? new Set()).add(followed));
  }

  #leave(followed: Followed<Reader>, reader: Reader): void {
    this.#used.get(reader)?.delete(followed);
    followed.readers.delete(reader);
    if (followed.readers.size > 0) return;
    followed.end.abort(UNUSED);
    this.#followed.delete(followed.key);
    this.#calls.delete(followed);
    this.#failures.delete(followed);
    const { bytes, dependencies } = this.#deps.share.quotas;
    for (const quota of [bytes, dependencies]) quota.set(followed, 0);
  }

  #start(key: string, request: Dependency): Followed<Reader> {
    if (request.kind === 'call' && this.#calls.size === MAX_CALLS) {
      throw new Error(`the templates of the task make more than ${MAX_CALLS} calls to secret providers and extensions`);
    }
    const followed: Followed<Reader> = {
      key,
      kind: request.kind,
      readers: new Set(),
      end: new AbortController(),
      data: undefined,
      isLoading: true,
    };
    this.#deps.share.quotas.dependencies.set(followed, 1);
    this.#followed.set(key, followed);
    if (request.kind === 'call') {
      this.#calls.add(followed);
      this.#withToken(followed, () => this.#followCall(request, followed));
      return followed;
    }
    if (request.kind === 'secret' || request.kind === 'secrets') {
      const listener = {
        answered: (json: string) => this.#take(followed, json),
        failed: (failure: DataFailure) => this.#report(followed, failure),
        superseded: (staleness: Staleness) => {
          for (const reader of followed.readers) if (this.#matters(staleness, reader)) this.#deps.onSuperseded(reader);
        },
        isWatched: () => [...followed.readers].some((reader) => !this.#frozen.has(reader)),
        catchUp: this.#deps.catchUp,
      };
      followed.secret = this.#deps.vault?.follow(request, listener, followed.end.signal);
      return followed;
    }
    const { consul, namespace, retries } = this.#deps;
    const { signal } = followed.end;
    const ofConsul = consulSource(request);
    const source = request.kind === 'catalog' || request.kind === 'ca' ? undefined : apiSource(request, namespace);
    if (consul !== undefined && ofConsul !== undefined) {
      const name = requestName(request, { namespace, region: '' });
      void consul.watch(name, ofConsul, this.#listenerOf(ofConsul, followed, consul.retries), signal);
    } else if (source !== undefined) {
      const listener = this.#listenerOf(source, followed, retries);
      const inspect = async ({ isFiltered }: TaskApiReply): Promise<void> => {
        if (isFiltered === true && request.kind === 'variables') this.#warnOfFilter(request.prefix);
      };
      this.#withToken(followed, () => watchSource(source.url, listener, { ...this.#deps, inspect, signal }));
    } else if (request.kind === 'file') void this.#followFile(request.path, followed);
    return followed;
  }

  #warnOfFilter(prefix: string): void {
    if (this.#filtered.has(prefix) || this.#filtered.size === MAX_FILTER_WARNINGS) return;
    this.#filtered.add(prefix);
    const call = `nomadVarList ${JSON.stringify(prefix.slice(0, 128))}`;
    const cause = 'no policy of the job grants "list" for all variables below this path';
    this.#deps.task.note(TASK_EVENTS.template(`ACLs may have filtered ${call}: ${cause}`));
  }

  /** Only this data waits for the servers after a restart of the agent, so that leases are renewed without them. */
  #withToken({ end: { signal } }: Followed<Reader>, follow: () => Promise<void>): void {
    const { clock, isRestored, task } = this.#deps;
    if (!isRestored || task.token() !== undefined) void follow();
    else void tokenOf(task, { clock, signal }).then(follow, () => undefined);
  }

  #listenerOf(source: ApiSource, followed: Followed<Reader>, retries: number): SourceListener {
    return {
      answered: (body) => this.#take(followed, encoded(source.convert(body))),
      failed: (reason, attempts) => this.#report(followed, countedFailure(reason, attempts, retries)),
    };
  }

  #followCall(request: CallRequest, followed: Followed<Reader>): Promise<void> {
    const { signal } = followed.end;
    const listener = {
      answered: (json: string) => this.#take(followed, json),
      failed: (reason: string, attempts: number) =>
        this.#report(followed, countedFailure(reason, attempts, this.#deps.retries)),
    };
    return watchCall(() => this.#deps.call(request, signal), listener, { ...this.#deps, signal });
  }

  async #followFile(path: string, followed: Followed<Reader>): Promise<void> {
    const { clock, sandbox, share, task } = this.#deps;
    const { signal } = followed.end;
    while (!signal.aborted) {
      try {
        const read = async (): Promise<Buffer | undefined> => {
          const place = taskPath(path, task, sandbox === 'off' ? 'allowed' : 'refused');
          if (place === undefined) throw new Error(`'${path}' is outside of sandbox`);
          return readTaskFile(place);
        };
        const bytes = await share.readFile(read, signal);
        if (signal.aborted) return;
        if (bytes === undefined) throw new Error(`open ${path}: no such file`);
        this.#take(followed, bytes);
      } catch (error) {
        if (signal.aborted) return;
        this.#fail(followed, countedFailure(errorMessage(error), Number.POSITIVE_INFINITY, 0));
      }
      await sleep(clock, FILE_POLL_MS, { signal }).catch(() => undefined);
    }
  }

  /** @throws an `Error` that names the exceeded limit */
  #take(followed: Followed<Reader>, data: EncodedData | undefined): void {
    this.#deps.share.quotas.bytes.set(followed, followed.key.length + (data?.length ?? 0));
    const change = { kind: followed.kind, isFirst: followed.data === undefined };
    const isChanged = followed.isLoading || !isSame(followed.data, data);
    followed.data = data;
    followed.isLoading = false;
    this.#failures.delete(followed);
    this.#changed.resolve();
    if (isChanged) this.#deps.onChange(followed.readers, change);
  }

  #report(followed: Followed<Reader>, failure: DataFailure): void {
    this.#fail(followed, failure);
    this.#deps.onFailure(failure);
  }

  #fail(followed: Followed<Reader>, failure: DataFailure): void {
    const wasLoading = followed.isLoading;
    followed.isLoading = false;
    this.#failures.set(followed, failure);
    // A waiting task goes through all its data for each notification, which thousands of retries must not cause.
    const mayRender = wasLoading && [...followed.readers].some((reader) => !this.isLoading(reader));
    if (mayRender || failure.verdict !== undefined) this.#changed.resolve();
  }
}

const UNUSED = new Error('the data is no longer used');

const isOfVault = ({ kind }: Followed<unknown>): boolean => kind === 'secret' || kind === 'secrets';

const encoded = (answer: DataAnswer<keyof DataReplies>): string | undefined =>
  answer.state === 'known' ? JSON.stringify(answer.value ?? null) : undefined;

const isSame = (a: EncodedData | undefined, b: EncodedData | undefined): boolean =>
  typeof a === 'object' && typeof b === 'object' ? Buffer.compare(a, b) === 0 : a === b;

const dataByKey = (followed: readonly Followed<unknown>[]): ReadonlyMap<string, EncodedData> =>
  new Map(followed.flatMap(({ key, data }) => (data === undefined ? [] : [[key, data] as const])));

/** Poll interval for a token, milliseconds. */
const TOKEN_POLL_MS = 250;

/**
 * Waits for the token of a task that has kept running while the agent restarted: servers send it again with the
 * allocation. Without a token, lists of variables and services would seem empty. Rejects when the signal is aborted.
 */
export async function tokenOf(
  task: Pick<TaskHookContext, 'token'>,
  { clock, signal }: { readonly clock: Clock; readonly signal: AbortSignal },
): Promise<string> {
  for (;;) {
    const token = task.token();
    if (token !== undefined) return token;
    await sleep(clock, TOKEN_POLL_MS, { signal });
  }
}

const SHOWN_MISSING = 3;

/**
 * Describes the data that a task waits for.
 * @param home - namespace and region of the task
 * @param failure - why it cannot be read
 */
export function missingText(missing: readonly Dependency[], home: VariablePlace, failure?: DataFailure): string {
  const nameOf = (request: Dependency): string =>
    request.kind === 'call' ? callName(request) : requestName(request, home);
  const names = [...new Set(missing.map(nameOf))].toSorted();
  const more = names.length - SHOWN_MISSING;
  const reason = failure?.cause === undefined ? '' : ` (${failure.cause})`;
  return `Missing: ${names.slice(0, SHOWN_MISSING).join(', ')}${more > 0 ? `, and ${more} more` : ''}${reason}`;
}
