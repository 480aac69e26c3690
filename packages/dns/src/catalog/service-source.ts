/** A healthy instance of a service. */
export interface Instance {
  /** An IP address or a host name. */
  readonly address: string;
  readonly port: number;
  readonly datacenter: string;
  readonly tags: readonly string[];
}

export interface Service {
  readonly name: string;
  readonly instances: readonly Instance[];
}

export interface Versioned<T> {
  readonly value: T;
  /** For the next blocking read. */
  readonly index: number;
}

export interface BlockingRead {
  /** The read waits for a change after this index, for about {@link WAIT_MS}; with 0 it returns at once. */
  readonly index: number;
  readonly signal: AbortSignal;
}

export const WAIT_MS = 60_000;

/** The region's service registry, as one agent may read it. */
export interface ServiceSource {
  /** The names of the services in a namespace, healthy or not. */
  names(namespace: string, read: BlockingRead): Promise<Versioned<readonly string[]>>;
  instances(namespace: string, name: string, read: BlockingRead): Promise<Versioned<readonly Instance[]>>;
  /** The services that may have changed after the read's index, without deleted ones. Further reads return the rest. */
  changes(namespace: string, read: BlockingRead): Promise<Versioned<readonly Service[]>>;
}

/** The agent may not read the services, and so must not answer from its cache either. */
export class AccessDenied extends Error {}

export const NOT_ADMITTED = 'the servers do not admit this node';
