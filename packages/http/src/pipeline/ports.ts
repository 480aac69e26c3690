import type { ResolvedCaller } from '@steppe/acl';
import type { Reply } from '../reply/reply.js';
import type { AuditedEnrollment, AuditedLogin } from '../request/api-request.js';
import type { ApiCall } from '../request/api-call.js';
import type { Destination } from '../routing/destination.js';
import type { AnyHttpRoute } from '../routing/route.js';

/** An audited request in progress. */
export interface AuditedRequest {
  /** Sets the caller once it is known. */
  readonly by: (caller: ResolvedCaller) => void;
  readonly noteLogin?: (login: AuditedLogin) => void;
  readonly noteEnrollment?: (enrollment: AuditedEnrollment) => void;
  /** The last call applies. */
  readonly noteNamespace?: (namespace: string) => void;
  end(status: number): void;
  /** Called after `end`. If it exists, the reply waits for it. Never rejects. */
  readonly stored?: () => Promise<void>;
}

export type AuditedCall = Pick<
  ApiCall,
  'id' | 'method' | 'url' | 'hops' | 'connection' | 'forwardedFor' | 'forwardedBy'
>;
export type AuditedRoute = Pick<AnyHttpRoute, 'path' | 'mutates' | 'revealsSecrets'>;

export interface RequestAuditor {
  /** @returns `undefined` if the request is not audited */
  begin(call: AuditedCall, route: AuditedRoute): AuditedRequest | undefined;
}

/** Forwards a request to another agent. */
export interface RequestForwarder {
  /** @param heldBack - see `ApiCall.heldBack` */
  forward(call: ApiCall, to: Exclude<Destination, { readonly kind: 'here' }>, heldBack?: number): Promise<Reply>;
}

/** Keeps requests away from an agent that cannot answer them yet. */
export interface RequestAdmission {
  /** Returns `undefined` to let a request pass at once, or a promise that delays it and may reject it. */
  admit(route: AnyHttpRoute): Promise<void> | undefined;
  /** The error to report for a failed request, whose own may be misleading while the agent is not ready. */
  explain(error: unknown): unknown;
}
