import type { ResolvedCaller } from '@steppe/acl';
import { isSteppeError } from '@steppe/domain';
import type { AclRule, AnyHttpRoute, ApiRequest, HttpRoute } from '@steppe/http';
import { apiError, defineRoute } from '@steppe/http';
import { aclError } from './errors.js';

/** Requires a management token; every other token gets `Permission denied`, whatever the reason. */
export const MANAGEMENT_DENIED: AclRule = { requires: ['Mgmt'], tokenErrors: 'denied' };

/** Tells ACL routes whether ACLs are enabled. */
export interface AclRouteContext {
  readonly aclEnabled: boolean;
}

/** Defines a route that requires ACLs to be enabled, which is checked before the caller is. */
export function defineAclRoute(
  { aclEnabled }: AclRouteContext,
  route: Omit<HttpRoute, 'parameters' | 'validateFirst' | 'commonParameters'>,
): AnyHttpRoute {
  return defineRoute({
    ...route,
    commonParameters: true,
    validateFirst: true,
    parameters: () => {
      if (!aclEnabled) throw aclError('ACL_DISABLED');
    },
  });
}

/** Resolves the caller; every invalid credential is `Permission denied`, whatever the reason. */
export async function knownCaller(request: ApiRequest): Promise<ResolvedCaller> {
  try {
    return await request.caller();
  } catch (error) {
    if (isCredentialError(error)) throw apiError('PERMISSION_DENIED');
    throw error;
  }
}

/**
 * Nomad: routes that read tokens report an invalid credential as a server error with the reason; an unknown one is
 * denied.
 */
export async function lookedUpCaller(request: ApiRequest): Promise<ResolvedCaller> {
  try {
    return await request.caller();
  } catch (error) {
    if (isSteppeError(error, 'ACL_TOKEN_EXPIRED') || isSteppeError(error, 'ACL_TOKEN_MALFORMED')) {
      throw aclError('ACL_TOKEN_UNUSABLE', error.message);
    }
    if (isCredentialError(error)) throw apiError('PERMISSION_DENIED');
    throw error;
  }
}

const CREDENTIAL_ERRORS = ['ACL_PERMISSION_DENIED', 'ACL_TOKEN_NOT_FOUND', 'ACL_TOKEN_EXPIRED', 'ACL_TOKEN_MALFORMED'];

const isCredentialError = (error: unknown): boolean => CREDENTIAL_ERRORS.some((code) => isSteppeError(error, code));

/** Headers for the reply to a write. */
export const writeHeaders = (index: number): Readonly<Record<string, string>> => ({ 'X-Nomad-Index': `${index}` });
