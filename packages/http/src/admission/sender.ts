import type { ResolvedCaller } from '@steppe/acl';
import { ACLS_DISABLED_TOKEN, ANONYMOUS_TOKEN, callerLabel } from '@steppe/acl/internal';
import type { ApiCall } from '../request/api-call.js';

/** The source of a request, among which the server divides its capacity. */
export interface Sender {
  /** Names a token, a node, or a job with all its allocations. All callers without a token share one account. */
  readonly account: string;
  /**
   * The addresses of an account divide its share. Client agents can forge an address, so it must not add to the share.
   */
  readonly address: string;
  /** Names the token, or else the address. It appears in reports that anybody can read, so it holds no secret. */
  readonly label: string;
}

const NOBODY: ReadonlySet<string> = new Set([ANONYMOUS_TOKEN.accessorId, ACLS_DISABLED_TOKEN.accessorId]);

export function senderOf(
  caller: ResolvedCaller | undefined,
  call: Pick<ApiCall, 'connection' | 'forwardedFor' | 'forwardedBy'>,
): Sender {
  const given = call.connection?.remoteAddress ?? call.forwardedFor;
  // An agent's own requests, such as those for templates, must not be refused because of a flood from its machine.
  const address = given === undefined ? `agent:${call.forwardedBy ?? ''}` : `address:${given}`;
  if (caller === undefined || NOBODY.has(caller.accessorId)) {
    return { account: '', address, label: address };
  }
  const { workload } = caller;
  const label = callerLabel(caller);
  return { account: workload === undefined ? label : `${workload.namespace}/${workload.jobId}`, address, label };
}
