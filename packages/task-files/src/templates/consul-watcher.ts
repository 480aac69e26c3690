import type { ConsulApi, TaskApi, TaskApiReply, TaskHookContext } from '@steppe/client';
import { TASK_EVENTS } from '@steppe/client/internal';
import type { TemplateSettings } from '@steppe/config';
import { sleep, type Clock, type Random } from '@steppe/runtime';
import type { ConsulSource } from './api-source.js';
import { KeyPrefixes } from './key-prefixes.js';
import type { ConsulShare } from './shares/consul-shares.js';
import type { AllocationShare } from './shares/template-shares.js';
import { watchSource, type SourceListener } from './watched-source.js';

/** Large results are polled less often. */
const POLL = { minMs: 2_000, maxMs: 30_000, bytesPerMs: 64 } as const;
/** A task keeps only its last few events. */
const MAX_WARNINGS = 3;

interface ConsulWatcherDeps {
  readonly api: ConsulApi;
  readonly settings: TemplateSettings;
  readonly share: AllocationShare;
  readonly task: Pick<TaskHookContext, 'name' | 'note'>;
  readonly clock: Clock;
  readonly random: Random;
}

/** Watches Consul for the templates of one task, and warns about results that its ACLs filter. */
export class ConsulWatcher {
  /** Retries after which a waiting task fails; 0 for any number. */
  readonly retries: number;
  readonly #deps: ConsulWatcherDeps;
  readonly #share: ConsulShare;
  readonly #consistency: string;
  readonly #prefixes: KeyPrefixes;
  readonly #warned = new Set<string>();

  constructor(deps: ConsulWatcherDeps) {
    const { consulRetry, maxStaleMs } = deps.settings;
    this.#deps = deps;
    this.#share = deps.share.createConsulShare(deps.task.name);
    this.retries = consulRetry.attempts;
    this.#consistency = maxStaleMs === 0 ? '' : `&stale&max_stale=${maxStaleMs}ms`;
    this.#prefixes = new KeyPrefixes({
      clock: deps.clock,
      readIndex: async (url, signal) => {
        await this.#share.waitToPoll(signal);
        return (await this.#query(url, this.#token, signal)).index;
      },
    });
  }

  /** Reads a source, and again whenever it changes, until the signal is aborted. Never rejects. */
  watch(name: string, source: ConsulSource, listener: SourceListener, signal: AbortSignal): Promise<void> {
    const { clock, random, settings, task } = this.#deps;
    const api: Pick<TaskApi, 'get'> = { get: (url, options) => this.#get(url, options) };
    return watchSource(source.url, listener, {
      clock,
      random,
      share: this.#share,
      signal,
      api: source.through?.(api) ?? api,
      token: () => this.#token,
      retry: settings.consulRetry,
      waitMs: settings.blockQueryWaitTimeMs,
      consistency: this.#consistency,
      pollMs: source.pollMs,
      waitToPoll: async (bytes) => {
        await sleep(clock, Math.min(POLL.maxMs, Math.max(POLL.minMs, bytes / POLL.bytesPerMs)), { signal });
        if (source.prefixUrl !== undefined) await this.#prefixes.waitForChange(source.prefixUrl, signal);
        await this.#share.waitToPoll(signal);
      },
      inspect: async (reply) => {
        if (!this.#mayWarn(name)) return;
        // The result is usable without the check, which the next change repeats.
        const cause = await this.#findFilter(source, reply, signal).catch(() => undefined);
        if (cause === undefined || signal.aborted || !this.#mayWarn(name)) return;
        this.#warned.add(name);
        task.note(TASK_EVENTS.template(`Consul's ACLs may have filtered ${name}: ${cause}. ${this.#advice}`));
      },
    });
  }

  /** Tasks have no tokens of their own in Consul. */
  get #token(): string | undefined {
    return this.#deps.settings.useClientConsulToken ? this.#deps.api.token : undefined;
  }

  get #advice(): string {
    return this.#token === undefined
      ? 'Templates send no token, unless the node sets consul.token and client.template.use_client_consul_token'
      : "Check the policies of the node's consul.token";
  }

  #mayWarn(name: string): boolean {
    return this.#warned.size < MAX_WARNINGS && !this.#warned.has(name);
  }

  /** Consul marks a filtered result only since 1.11, and only for a request with a token. */
  async #findFilter(
    { needs, url }: ConsulSource,
    reply: TaskApiReply,
    signal: AbortSignal,
  ): Promise<string | undefined> {
    const { api } = this.#deps;
    if (reply.isFiltered === true) return 'Consul says that it has left out entries';
    if (needs === undefined) return undefined;
    const denied = await this.#share.query(async () => api.findDenied(needs, { token: this.#token, signal }), signal);
    if (denied === undefined) return undefined;
    const rules = denied.map(({ kind, name }) => `${kind}:read on ${name === '' ? `all ${kind}s` : `"${name}"`}`);
    if (rules.length > 0) return `the template lacks ${rules.join(' and ')}`;
    if (api.token === this.#token) return undefined;
    // Only a comparison finds a rule that denies single entries.
    const full = await this.#query(url, api.token, signal);
    const hasMore = full.status === 200 && full.index === reply.index && countOf(full) > countOf(reply);
    return hasMore ? "the node's token sees more entries" : undefined;
  }

  #query(url: string, token: string | undefined, signal: AbortSignal): Promise<TaskApiReply> {
    return this.#share.query(() => this.#get(url + this.#consistency, { token, signal }), signal);
  }

  async #get(url: string, options: Parameters<TaskApi['get']>[1]): Promise<TaskApiReply> {
    const reply = await this.#deps.api.get(url, options);
    this.#deps.share.chargeBytes(reply.body.length);
    return reply.status === 403 ? { ...reply, body: `${reply.body}. ${this.#advice}` } : reply;
  }
}

/** The number of values in a reply, at any depth. */
function countOf({ body, status }: TaskApiReply): number {
  let count = 0;
  if (status === 200) JSON.parse(body, () => (count += 1));
  return count;
}
