import type { ResolvedCaller } from '@steppe/acl';
import { ACLS_DISABLED_TOKEN, ANONYMOUS_TOKEN, callerLabel } from '@steppe/acl/internal';
import type { ApiCall } from '../request/api-call.js';

/** Whose share a request uses. */
export interface Sender {
  /** A token, a node, or a job with all its allocations. Callers without a token are one account. */
  readonly account: string;
  /** Divides the share of an account. Client agents can forge it, so it must not enlarge one. */
  readonly address: string;
  /** The token, or else the address. Anybody can read it in reports. */
  readonly label: string;
}

const NOBODY: ReadonlySet<string> = new Set([ANONYMOUS_TOKEN.accessorId, ACLS_DISABLED_TOKEN.accessorId]);

export function senderOf(
  caller: ResolvedCaller | undefined,
  call: Pick<ApiCall, 'connection' | 'forwardedFor' | 'forwardedBy'>,
): Sender {
  const given = call.connection?.remoteAddress ?? call.forwardedFor;
  // The requests of an agent itself, such as those for templates, must not share the fate of a flood from its machine.
  const address = given === undefined ? `agent:${call.forwardedBy ?? ''}` : `address:${given}`;
  if (caller === undefined || NOBODY.has(caller.accessorId)) {
    return { account: '', address, label: address };
  }
  const { workload } = caller;
  const label = callerLabel(caller);
  return { account: workload === undefined ? label : `${workload.namespace}/${workload.jobId}`, address, label };
}
