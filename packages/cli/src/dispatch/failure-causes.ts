import type { ConnectionFailed } from '@steppe/api';
import { AsyncLocalStorage } from 'node:async_hooks';
import { subscribe } from 'node:diagnostics_channel';
import type { CliIo } from '../shared/cli-io.js';
import { DENIED, type Exchange } from './exchange.js';

/** Streams that report a denial after their head. */
const STREAMS = /^\/v1\/(?:event\/stream|agent\/monitor)/;
/** Other codes with status 403 have a text that names their cause. */
const ACL_CODES = /^(?:PERMISSION_DENIED|TOKEN_REFUSED|ACL_\w+|)$/;
const MAX_DENIAL_BYTES = 200;

/** Errors whose text is Nomad's, and so names no remedy. */
const HINTS: readonly (readonly [refusal: RegExp, hint: string])[] = [
  [
    /Vault "default" not enabled but used in the job/,
    'Enable Vault on the servers and clients: `steppe setup vault` prepares Vault and prints their configuration.',
  ],
  [
    /Vault "[^"]*" not enabled but used in the job/,
    'There is only the Vault cluster "default": remove `cluster` from the vault block.',
  ],
  [
    /multiple Vault namespaces requires/,
    'All tasks use the Vault namespace of their client’s configuration: remove `namespace` from the vault block, and -vault-namespace.',
  ],
  [
    /expiration time cannot be more than/,
    'For a longer TTL, raise acl.token_max_expiration_ttl on all servers, and restart them.',
  ],
  [
    /expiration time cannot be less than/,
    'For a shorter TTL, lower acl.token_min_expiration_ttl on all servers, and restart them.',
  ],
];

/** The remedy for a refusal in the output of a command; `undefined` if it has none. */
const refusalHint = (output: string): string | undefined => HINTS.find(([refusal]) => refusal.test(output))?.[1];

const running = new AsyncLocalStorage<FailureCauses>();
subscribe('steppe:api:exchange', (exchange) => running.getStore()?.record(exchange as Exchange));

/**
 * Finds the causes of the failed requests that a command reports. It watches requests and output instead of errors,
 * because commands print some errors themselves, and put up with others.
 */
export class FailureCauses {
  /** The streams for the command. */
  readonly io: CliIo;
  #denial: Exchange | undefined;
  #stream: Exchange | undefined;
  /** The last request that a Steppe agent has refused, perhaps because the agent is too old. */
  #refused: Exchange | undefined;
  #failure: ConnectionFailed | undefined;
  #reportedDenial: Exchange | undefined;
  #reportedAdvice: string | undefined;
  /** Whether the terminal's cursor is behind a denial without a line end. */
  #isInLine = false;

  constructor(io: CliIo) {
    this.io = {
      ...io,
      writeError: (output) => {
        // Bytes are the output of a task.
        if (typeof output === 'string') this.#notice(output, this.#denial ?? this.#stream);
        io.writeError(output);
      },
      writeOut: (output) => {
        // `operator api` prints the body of any response.
        if (this.#denial !== undefined && output.length <= MAX_DENIAL_BYTES) {
          const text = Buffer.from(output).toString();
          const isDenial = text.search(DENIED) === 0 || text.includes('response code: 403');
          if (isDenial) this.#notice(text, this.#denial);
          this.#isInLine = isDenial && io.isTerminal && !text.endsWith('\n');
        }
        io.writeOut(output);
      },
    };
  }

  watch<T>(command: () => Promise<T>): Promise<T> {
    return running.run(this, command);
  }

  record(exchange: Exchange): void {
    const { request, response, failure } = exchange;
    // A response means that the outage is over, so the advice about it no longer applies.
    if (response !== undefined && this.#reportedAdvice === this.#failure?.advice) this.#reportedAdvice = undefined;
    if (response !== undefined && response.status !== 403 && response.header('x-steppe-error'))
      this.#refused = exchange;
    if (failure !== undefined) this.#failure = failure;
    else if (response?.status === 403) {
      if (ACL_CODES.test(response.header('x-steppe-error') ?? '')) this.#denial = exchange;
    } else if (response === undefined || STREAMS.test(request.path)) {
      this.#stream = exchange;
      this.#denial = undefined;
    }
  }

  /** The lines that follow the command's own output. Never rejects. */
  async lines(exitCode: number): Promise<readonly string[]> {
    const outdated = exitCode === 0 ? undefined : await this.#findVersionRefusal();
    const advice = [this.#reportedAdvice, outdated].filter((line) => line !== undefined);
    if (this.#reportedDenial === undefined) return advice;
    const { explainDenial } = await import('./explain-denial.js');
    const lines = [...advice, ...(await explainDenial(this.#reportedDenial))];
    return this.#isInLine && lines.length > 0 ? ['', ...lines] : lines;
  }

  async #findVersionRefusal(): Promise<string | undefined> {
    if (this.#refused === undefined || this.io.checksVersion === true) return undefined;
    const { transport, request } = this.#refused;
    return (await import('../shared/agent-version.js')).findVersionRefusal(transport, request);
  }

  #notice(text: string, suspect: Exchange | undefined): void {
    if (this.#failure !== undefined && text.includes(this.#failure.message))
      this.#reportedAdvice = this.#failure.advice;
    this.#reportedAdvice ??= refusalHint(text);
    if (suspect !== undefined && DENIED.test(text)) this.#reportedDenial = suspect;
  }
}
