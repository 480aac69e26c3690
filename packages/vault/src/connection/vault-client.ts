import type { VaultSettings } from '@steppe/config';
import { errorMessage } from '@steppe/domain';
import type { Clock } from '@steppe/runtime';
import { request as httpRequest } from 'node:http';
import type { IncomingMessage } from 'node:http';
import type { VaultApi, VaultRequest } from './vault-api.js';
import { VaultRefusal } from './vault-api.js';

const TIMEOUT_MS = 60_000;

/** Sends requests to the Vault of the configuration. */
export class VaultClient implements VaultApi {
  readonly #settings: VaultSettings;
  readonly #clock: Clock;

  constructor(settings: VaultSettings, { clock }: { readonly clock: Clock }) {
    this.#settings = settings;
    this.#clock = clock;
  }

  async send({ method, path, query, body, token, signal }: VaultRequest): Promise<Readonly<Record<string, unknown>>> {
    const url = new URL(`/v1/${path.split('/').map(encodeURIComponent).join('/')}`, this.#settings.address);
    url.search = new URLSearchParams(query).toString();
    const late = new AbortController();
    const timer = this.#clock.setTimer(TIMEOUT_MS, () => late.abort());
    const options = {
      method,
      headers: token === undefined ? {} : { 'X-Vault-Token': token },
      signal: signal === undefined ? late.signal : AbortSignal.any([signal, late.signal]),
    };
    try {
      const response = await new Promise<IncomingMessage>((resolve, reject) => {
        httpRequest(url, options, resolve).on('error', reject).end(JSON.stringify(body));
      });
      const text = Buffer.concat(await response.toArray()).toString();
      const status = response.statusCode ?? 0;
      if (status >= 300)
        throw new VaultRefusal(status, `Error making API request.\n\nURL: ${method} ${url.href}\nCode: ${status}.`);
      return JSON.parse(text || '{}') as Readonly<Record<string, unknown>>;
    } catch (error) {
      if (error instanceof VaultRefusal) throw error;
      throw new Error(`Vault did not respond: ${errorMessage(error)}`, { cause: error });
    } finally {
      timer.cancel();
    }
  }
}
