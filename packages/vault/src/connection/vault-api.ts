export interface VaultRequest {
  readonly method: 'GET' | 'PUT';
  /** Below `/v1/`, not yet encoded, such as `secret/data/app`. */
  readonly path: string;
  readonly query?: Readonly<Record<string, string>>;
  readonly body?: Readonly<Record<string, unknown>>;
  readonly token?: string | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** The HTTP API of Vault. */
export interface VaultApi {
  /**
   * Sends one request, without retries. Messages of errors contain neither the token nor values of the body.
   * @returns the JSON object of the response; an empty one for a response without content
   * @throws VaultRefusal for an error status, and an `Error` if there is no valid response
   */
  send(request: VaultRequest): Promise<Readonly<Record<string, unknown>>>;
}

/** Vault has responded with an error status. */
export class VaultRefusal extends Error {
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.name = 'VaultRefusal';
    this.status = status;
  }
}

const TRANSIENT: ReadonlySet<number> = new Set([408, 412, 429]);

/** Whether an error says nothing about the request, because Vault is unreachable, sealed, overloaded or broken. */
export const isOutage = (error: unknown): boolean =>
  !(error instanceof VaultRefusal) || error.status >= 500 || TRANSIENT.has(error.status);
