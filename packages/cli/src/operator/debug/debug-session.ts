import type { ApiClient, RequestParameters } from '@steppe/api';
import { reportIn } from '@steppe/api/internal';
import { errorMessage } from '@steppe/values';
import { setTimeout as wait } from 'node:timers/promises';
import { readBody } from '../../shared/read-body.js';
import type { DebugBundle } from './debug-bundle.js';

/** Larger responses are not kept. */
const MAX_RESPONSE_BYTES = 128 * 1_024 * 1_024;

/** State that all parts of a capture share: API client, output directory and end. */
export class DebugSession {
  readonly client: ApiClient;
  readonly bundle: DebugBundle;
  /** Aborts when the duration has passed or the user interrupts the command. */
  readonly signal: AbortSignal;
  /** Parameters of all requests. */
  readonly query: RequestParameters;
  readonly #show: (text: string) => void;

  constructor({
    client,
    bundle,
    signal,
    query,
    show,
  }: Pick<DebugSession, 'client' | 'bundle' | 'signal' | 'query'> & { readonly show: (text: string) => void }) {
    this.client = client;
    this.bundle = bundle;
    this.signal = signal;
    this.query = query;
    this.#show = show;
  }

  /** Reports progress to the user. */
  progress(text: string): void {
    this.#show(`    ${text}\n`);
  }

  /** Records a failure and reports it to the user. */
  report(what: string, error: unknown): void {
    this.#show(`${what}: ${this.bundle.fail(what, error)}\n`);
  }

  /** Downloads a response. Throws the errors of the client. */
  async bytes(path: string, query: RequestParameters = {}): Promise<Buffer> {
    const { body } = await this.client.download(path, { ...this.query, ...query });
    return readBody(body, MAX_RESPONSE_BYTES);
  }

  /**
   * Saves a JSON response as a file. After a failure, the file contains `{"Error": …}`, as in Nomad.
   * @returns the response; `undefined` after a failure
   */
  async json(path: string, query: RequestParameters, file: string): Promise<unknown> {
    try {
      const value = await this.bytes(path, query).then(
        // Routes such as that of the license answer 204.
        (bytes): unknown => (bytes.length === 0 ? null : JSON.parse(bytes.toString('utf8'))),
        reportIn,
      );
      await this.bundle.writeJson(file, value);
      return value;
    } catch (error) {
      await this.bundle.writeJson(file, { Error: this.bundle.fail(file, error) });
      return undefined;
    }
  }

  /** Runs `once` now and after each interval until the capture ends. Runs do not overlap. */
  async repeat(intervalMs: number, once: (round: string) => Promise<void>): Promise<void> {
    for (let round = 0; round === 0 || !this.signal.aborted; round += 1) {
      const begun = performance.now();
      await once(`${round}`.padStart(4, '0'));
      const rest = Math.max(0, intervalMs - (performance.now() - begun));
      await wait(rest, undefined, { signal: this.signal }).catch((error: unknown) => {
        if (!this.signal.aborted) throw new Error(errorMessage(error), { cause: error });
      });
    }
  }
}
