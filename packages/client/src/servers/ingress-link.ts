import type { NodeCredentials } from '@steppe/domain';

export interface IngressQuery {
  readonly allocId: string;
  /** The IDs of the instances that the allocation still offers. */
  readonly kept: readonly string[];
}

/** Port: blocks until every ingress has dropped the instances that an allocation has withdrawn. */
export type IngressLink = (
  server: string,
  node: NodeCredentials,
  query: IngressQuery,
  signal: AbortSignal,
) => Promise<unknown>;
