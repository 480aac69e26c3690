import type { WorkloadIdentity } from '@steppe/acl';
import { defineRpcMethod } from '@steppe/rpc';
import * as v from 'valibot';

/** Servers are included because they may have a client role. */
const callers = ['server', 'client'] as const;

/** The secret to resolve; empty for the anonymous caller. */
interface OfSecret {
  readonly secretId: string;
}

/** Maximum number of names in one request; far more than any token has. */
const MAX_NAMES = 1_024;

const secretId = v.pipe(v.string(), v.maxLength(64 * 1_024));
// Stops at the first invalid name, because a message can contain a million.
const names = v.config(v.pipe(v.array(v.pipe(v.string(), v.maxLength(1_024))), v.maxLength(MAX_NAMES)), {
  abortEarly: true,
});

/** Resolves a secret to its token, in API form and without the secret; `null` if there is none. */
export const AclWhoAmI = defineRpcMethod<OfSecret, { readonly token: unknown }>('ACL.WhoAmI', {
  callers,
  schema: v.object({ secretId }),
});
/** The workload that a signed token identifies, and the policies attached to it. */
export const AclWorkload = defineRpcMethod<
  OfSecret,
  { readonly workload: WorkloadIdentity; readonly policies: readonly unknown[] }
>('ACL.Workload', { callers, schema: v.object({ secretId }) });
/** Returns the existing policies with these names. The caller must have all of them. */
export const AclGetPolicies = defineRpcMethod<
  OfSecret & { readonly names: readonly string[] },
  { readonly policies: readonly unknown[] }
>('ACL.GetPolicies', { callers, schema: v.object({ secretId, names }) });
/** Returns the existing roles with these ids. The caller must have all of them. */
export const AclGetRoles = defineRpcMethod<
  OfSecret & { readonly ids: readonly string[] },
  { readonly roles: readonly unknown[] }
>('ACL.GetRolesByID', { callers, schema: v.object({ secretId, ids: names }) });
