import type { ResolvedCaller } from '@steppe/acl';
import type { Reply } from '../reply/reply.js';
import type { ApiCall } from '../request/api-call.js';
import type { Destination } from '../routing/destination.js';

/** An audited request in progress. */
export interface AuditedRequest {
  /** Sets the caller once it is known. */
  readonly by: (caller: ResolvedCaller) => void;
  end(status: number): void;
}

export interface RequestAuditor {
  /** @returns `undefined` if the request is not audited */
  begin(call: ApiCall, route: { readonly mutates: boolean }): AuditedRequest | undefined;
}

/** Forwards a request to another agent. */
export interface RequestForwarder {
  forward(call: ApiCall, to: Exclude<Destination, { readonly kind: 'here' }>): Promise<Reply>;
}
