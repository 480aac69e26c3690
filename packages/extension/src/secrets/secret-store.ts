import { token } from '@steppe/runtime/di';

/** A job's request to the store. Jobs are untrusted, and so are these values. */
export interface StoreRequest {
  /** `issue` is a write that must return a certificate. */
  readonly operation: 'read' | 'write' | 'list' | 'issue';
  /** May end with a query, such as `?version=1`. */
  readonly path: string;
  /** What to write. */
  readonly values: Readonly<Record<string, string>>;
}

/** A failed attempt. Its texts contain no secrets. */
export interface StoreFailure {
  /** `outage` says nothing about the request. */
  readonly kind: 'absent' | 'refused' | 'outage';
  readonly message: string;
  /** The cause on one line. */
  readonly summary: string;
  /** Number of consecutive failures. */
  readonly attempts: number;
  /** Whether a task that waits for the secret should give up. Never true for an outage. */
  readonly isFinal: boolean;
}

/** Keeps one text across restarts of the agent, where only the agent can change it. Its methods never reject. */
export interface SecretRecord {
  load(): Promise<string | undefined>;
  /** @param text - `undefined` removes the record */
  save(text: string | undefined): Promise<void>;
}

/** The task for which a secret is held. */
export interface StoreTask {
  readonly allocationId: string;
  readonly name: string;
  readonly record: SecretRecord;
  /** Runs a request within the share of the task's job. Renewals have the lane `lease`, and do not wait for reads. */
  readonly inTurn: <T>(send: () => Promise<T>, signal: AbortSignal, lane?: 'lease') => Promise<T>;
}

/**
 * Why a response should not be used for a start. `ended`: it has expired, or its lease has gone with its token.
 * `outdated`: it still works, but was read with an earlier token.
 */
export type Staleness = 'ended' | 'outdated';

/** Resolves when the files of a task have the secrets of its current token. May reject when the signal is aborted. */
export type CatchUp = (signal: AbortSignal) => Promise<void>;

export interface StoreListener {
  /** Called after each success, with the JSON of the response or of the names in a list. May throw to reject it. */
  readonly answered: (json: string) => void;
  readonly failed: (failure: StoreFailure) => void;
  /** Called after an answer that replaces one which is stale, or will be because it is no longer renewed. */
  readonly superseded?: (staleness: Staleness) => void;
  /** While this is false, the secret is only renewed, and never read. Default: true. */
  readonly isWatched?: () => boolean;
  /** Called before the task gets the signal for a new token. */
  readonly catchUp?: CatchUp;
}

/** One secret of one task. Only one of its methods may run at a time. */
export interface StoredSecret {
  /** Reads, renews and replaces the secret until the signal is aborted. Never rejects. */
  follow(listener: StoreListener, signal: AbortSignal): Promise<void>;
  /**
   * Describes how stale the latest answer of `follow` is, which may date from an earlier run of the agent. It returns
   * `undefined` if that answer is current, or if there is none.
   */
  staleness?(): Staleness | undefined;
  /** Tells `follow` that `isWatched` may have become true. */
  wake?(): void;
  /**
   * Returns the keys and values of the secret, which is read only if there is none or its lease is ending. Retries until
   * the signal is aborted or `failed` throws.
   * @param engine - `config.engine` of the `secret` block
   */
  values(
    options: Pick<StoreListener, 'failed'> & { readonly engine: string | undefined },
    signal: AbortSignal,
  ): Promise<Readonly<Record<string, string>>>;
  /**
   * Renews the secret without ever replacing it. Never rejects.
   * @returns whether its life is ending; false if it has no end, or the signal is aborted
   */
  renew(signal: AbortSignal): Promise<boolean>;
}

/** The store behind `secret`, `secrets` and `pkiCert` in templates, and behind the provider `vault`. */
export interface SecretStore {
  open(request: StoreRequest, task: StoreTask): StoredSecret;
}
/** Unbound or `undefined` on a node without Vault. */
export const SecretStore = token<SecretStore | undefined>('@steppe/extension/SecretStore');
