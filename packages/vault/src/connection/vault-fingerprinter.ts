import type { Fingerprint, Fingerprinter } from '@steppe/client';
import { decodeValue, lenient } from '@steppe/domain/decoding/internal';
import type { Clock, Logger } from '@steppe/runtime';
import { Duty } from '@steppe/runtime/internal';
import * as v from 'valibot';
import { causeOf, type VaultApi } from './vault-api.js';
import { SEAL_STATUS } from './vault-client.js';

/** The start of the agent waits for the first attempt. */
const FIRST_TIMEOUT_MS = 2_000;
const TIMEOUT_MS = 30_000;
/** Vault may fail, or be upgraded. */
const REFRESH_MS = 30_000;
const FAULT = 'Vault is unreachable or sealed';

const ATTRIBUTE = lenient.optional(v.pipe(v.string(), v.regex(/^[^\p{Cc}]{1,256}$/u)));
const STATUS = v.object({ sealed: lenient.flag, version: ATTRIBUTE, cluster_id: ATTRIBUTE, cluster_name: ATTRIBUTE });

/**
 * `vault.version` and other attributes, for the constraints of jobs. An outage removes none of them: it fails the
 * fingerprint, for which the node has its stored result and tries again.
 */
export class VaultFingerprinter implements Fingerprinter {
  readonly name = 'vault';
  readonly #api: VaultApi;
  readonly #clock: Clock;
  readonly #logger: Logger | undefined;
  #hasAsked = false;
  #hasSucceeded = false;
  #latest: Fingerprint | undefined;
  #onFound: ((fingerprint: Fingerprint) => void) | undefined;

  constructor({ api, clock, logger }: { readonly api: VaultApi; readonly clock: Clock; readonly logger?: Logger }) {
    this.#logger = logger;
    this.#api = api;
    this.#clock = clock;
  }

  async fingerprint(signal?: AbortSignal): Promise<Fingerprint> {
    const timeoutMs = this.#hasAsked ? TIMEOUT_MS : FIRST_TIMEOUT_MS;
    this.#hasAsked = true;
    const status = await this.#api
      .send({ method: 'GET', path: SEAL_STATUS, timeoutMs, signal, lane: 'status' })
      .catch((error: unknown) => Promise.reject(new Error(causeOf(error))));
    const { sealed, ...found } = decodeValue(STATUS, status);
    const attributes: Record<string, string> = { 'vault.accessible': 'true' };
    for (const [key, value] of Object.entries(found)) if (value !== undefined) attributes[`vault.${key}`] = value;
    if (attributes['vault.version'] === undefined) throw new Error('the seal status of Vault has no version');
    this.#report({ attributes });
    // A sealed Vault tells its version, which suffices to place tasks, but not its cluster.
    if (sealed) throw new Error('Vault is sealed');
    this.#hasSucceeded = true;
    return { attributes };
  }

  async follow(found: (fingerprint: Fingerprint) => void, { signal }: { readonly signal: AbortSignal }): Promise<void> {
    this.#onFound = found;
    if (this.#latest !== undefined) found(this.#latest);
    const round = async (): Promise<void> => {
      await this.fingerprint(signal).catch((error: unknown) => {
        // Until the first success, the node reports a failed fingerprint.
        if (this.#hasSucceeded) throw error;
      });
    };
    const timing = { intervalMs: REFRESH_MS, delayMs: REFRESH_MS, retry: { baseMs: REFRESH_MS, maxMs: REFRESH_MS } };
    const options = { task: 'fingerprint Vault', fault: FAULT, ...timing, round };
    await new Duty(options, { clock: this.#clock, logger: this.#logger }).runUntil(signal);
  }

  #report(fingerprint: Fingerprint): void {
    if (JSON.stringify(fingerprint) === JSON.stringify(this.#latest)) return;
    this.#latest = fingerprint;
    this.#onFound?.(fingerprint);
  }
}
