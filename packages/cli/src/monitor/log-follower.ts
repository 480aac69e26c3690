import { UnexpectedResponse, type ApiClient, type ApiResponse, type RequestParameters } from '@steppe/api';
import { FrameReader } from '@steppe/log-stream';
import { gapLine } from '@steppe/log-stream/internal';
import { backoffMs } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { setTimeout as wait } from 'node:timers/promises';
import { jsonField } from '../shared/json-field.js';
import { EventReader } from './event-reader.js';

export interface LogRequest {
  readonly query: RequestParameters;
  /** Whether to request plain lines, which all agents support. */
  readonly isPlain: boolean;
  /** Whether to follow the log, and to reconnect if the stream breaks. */
  readonly isFollowing: boolean;
  readonly signal: AbortSignal;
  /** Receives whole lines if the agent numbers them, otherwise chunks. Resolves when it is ready for more. */
  readonly onLines: (lines: Uint8Array) => Promise<void>;
  /** Receives messages for the user that are not part of the log. */
  readonly onNotice: (text: string) => void;
}

const MONITOR = '/v1/agent/monitor';
/** How long an agent may be unreachable before following fails, for example during a restart. */
const RECONNECT_TIMEOUT_MS = 30_000;
const BACKOFF = { baseMs: 250, maxMs: 2_000 };

/** Follows the log of an agent. Resolves when the log ends or the signal aborts. */
export class LogFollower {
  readonly #client: ApiClient;
  readonly #request: LogRequest;
  /** Number of the last record received; empty if the agent does not number records. */
  #lastId = '';

  constructor(client: ApiClient, request: LogRequest) {
    this.#client = client;
    this.#request = request;
  }

  /** @throws an `Error` for the user */
  async run(): Promise<void> {
    const { signal, isFollowing, onNotice } = this.#request;
    try {
      let download = await this.#open().catch((error: unknown) => {
        throw new Error(`Error starting monitor: ${errorMessage(error)}`, { cause: error });
      });
      for (;;) {
        const broken = await this.#copy(download);
        if (signal.aborted || (broken === undefined && !(isFollowing && this.#lastId !== ''))) return;
        if (this.#lastId === '' || !isFollowing) throw new Error(`error monitoring logs: ${errorMessage(broken)}`);
        onNotice('connection to the log lost; resuming');
        download = await this.#reopen();
      }
    } catch (error) {
      // An interrupt aborts requests, so their errors are expected.
      if (!signal.aborted) throw error;
    }
  }

  #open(): Promise<ApiResponse> {
    const { query, isPlain, signal } = this.#request;
    const headers: Record<string, string> = {};
    if (!isPlain) headers['Accept'] = 'text/event-stream';
    if (this.#lastId !== '') headers['Last-Event-ID'] = this.#lastId;
    return this.#client.download(MONITOR, query, { headers, signal });
  }

  async #reopen(): Promise<ApiResponse> {
    const begun = performance.now();
    for (let failures = 1; ; failures += 1) {
      await wait(backoffMs(BACKOFF, failures), undefined, { signal: this.#request.signal });
      try {
        return await this.#open();
      } catch (error) {
        // A refusal is final, unless the agent has just started and does not know any servers yet, or its node is restarting.
        const isFinal = error instanceof UnexpectedResponse && error.status < 500 && error.code !== 'NODE_UNREACHABLE';
        if (isFinal || performance.now() - begun > RECONNECT_TIMEOUT_MS) {
          throw new Error(`error monitoring logs: ${errorMessage(error)}`, { cause: error });
        }
      }
    }
  }

  /** Copies a body until it ends. @returns the error if the connection was lost */
  async #copy({ header, body }: ApiResponse): Promise<unknown> {
    const type = header('content-type') ?? '';
    const take = type.startsWith('text/event-stream') ? this.#takeEvents() : this.#takeOther();
    try {
      for await (const chunk of body) await take.push(chunk);
      take.end();
      return undefined;
    } catch (error) {
      return error;
    }
  }

  #takeEvents() {
    const reader = new EventReader();
    return {
      push: async (chunk: Uint8Array): Promise<void> => {
        const events = reader.push(chunk);
        if (events.length === 0) return;
        await this.#request.onLines(
          Buffer.from(events.map(({ event, data }) => (event === 'gap' ? reportOf(data) : `${data}\n`)).join('')),
        );
        this.#lastId = events.at(-1)?.id ?? this.#lastId;
      },
      end: (): void => {
        if (reader.rest !== '') throw new Error(reader.rest);
      },
    };
  }

  /** Handles frames, or plain bytes. */
  #takeOther() {
    const { isPlain, onLines } = this.#request;
    const reader = new FrameReader();
    return {
      push: async (chunk: Uint8Array): Promise<void> => {
        const lines = isPlain ? chunk : Buffer.concat(reader.push(chunk).map(({ data }) => data));
        if (lines.length > 0) await onLines(lines);
      },
      end: (): void => {
        if (!isPlain) reader.end();
      },
    };
  }
}

function reportOf(data: string): string {
  const gap: unknown = JSON.parse(data);
  const number = (name: string): number => Number(jsonField(gap, name));
  const reason = jsonField(gap, 'reason');
  const range = { from: number('from'), to: number('to'), lost: number('lost') };
  return gapLine(typeof reason === 'string' ? { ...range, reason } : range);
}
