import { errorMessage } from '@steppe/values';

export type JsonObject = Readonly<Record<string, unknown>>;

export interface VaultRequest {
  readonly method: 'GET' | 'PUT' | 'DELETE';
  /** Below `/v1/`, not yet encoded, such as `secret/data/app`. */
  readonly path: string;
  readonly query?: Readonly<Record<string, string>>;
  readonly body?: Readonly<Record<string, unknown>>;
  readonly token?: string | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Counts from when the request has its turn; default one minute. */
  readonly timeoutMs?: number;
  /**
   * Requests queue only behind those of their lane: `token` for the tokens of tasks, `lease` for renewals of secrets,
   * `status` for the fingerprint. Default: `read`.
   */
  readonly lane?: 'token' | 'lease' | 'status' | 'read';
  /** Keys of the body whose values errors may contain. */
  readonly publicKeys?: readonly string[];
}

/** The HTTP API of Vault. */
export interface VaultApi {
  /**
   * Sends one request, without retries. Messages of errors contain neither the token nor values of the body.
   * @returns the JSON object of the response; an empty one for a response without content
   * @throws VaultRefusal for an error status or a path that is not valid, and an `Error` if there is no valid response
   */
  send(request: VaultRequest): Promise<JsonObject>;
}

/** The text of each response, which has the digits that decoding has rounded. */
export const RESPONSE_TEXTS: WeakMap<object, string> = new WeakMap();

/** Vault has responded with an error status. */
export class VaultRefusal extends Error {
  readonly status: number;
  /** The cause on one line, without the request. */
  readonly summary: string;

  constructor(status: number, message: string, summary: string = message) {
    super(message);
    this.name = 'VaultRefusal';
    this.status = status;
    this.summary = summary;
  }
}

const TRANSIENT: ReadonlySet<number> = new Set([408, 412, 429]);

/** Whether an error says nothing about the request, because Vault is unreachable, sealed, overloaded or broken. */
export const isOutage = (error: unknown): boolean =>
  !(error instanceof VaultRefusal) || error.status >= 500 || TRANSIENT.has(error.status);

/** The cause of a failed request on one line, for logs and events. */
export const causeOf = (error: unknown): string =>
  error instanceof VaultRefusal ? error.summary : errorMessage(error);
