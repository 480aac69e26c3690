import type { ResolvedCaller } from '@steppe/acl';
import { apiError, type ApiRequest } from '@steppe/http';
import { isSteppeError } from '@steppe/values';
import { aclError } from './errors.js';

/** Resolves the caller; every invalid credential is `Permission denied`, whatever the reason. */
export async function resolveKnownCaller(request: ApiRequest): Promise<ResolvedCaller> {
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
export async function resolveTokenLookupCaller(request: ApiRequest): Promise<ResolvedCaller> {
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
