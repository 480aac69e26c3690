import { SteppeError } from '@steppe/values/browser/internal';
import type { Position } from '@steppe/hcl/browser/internal';

/** Error codes of this package. API clients match on the message of each. */
export type AclErrorDetail =
  /** The caller lacks the right or is unknown. Message: `Permission denied`. */
  | { readonly code: 'ACL_PERMISSION_DENIED' }
  /** The presented secret is a well-formed UUID that belongs to no token. Message: `ACL token not found`. */
  | { readonly code: 'ACL_TOKEN_NOT_FOUND' }
  /** The token has expired. Message: `ACL token expired`. */
  | { readonly code: 'ACL_TOKEN_EXPIRED' }
  /** The presented secret is neither a UUID nor a valid signed token. Message: the text of the verifier. */
  | { readonly code: 'ACL_TOKEN_MALFORMED' }
  /** A stored policy of the token cannot be parsed. Message: `failed to parse "<name>": …`. */
  | { readonly code: 'ACL_POLICY_UNREADABLE'; readonly policy: string }
  /** No server could be reached. Only this failure lets a client agent fall back to cached answers. */
  | { readonly code: 'ACL_SERVERS_UNREACHABLE' }
  /** A policy text has a syntax error or invalid rules; the API shows the message. */
  | { readonly code: 'ACL_POLICY_INVALID'; readonly at: Position | undefined }
  /** A token, policy or role is not valid for writing; the API shows the message. */
  | { readonly code: 'ACL_REQUEST_INVALID' }
  /** A write would conflict with stored data; the API shows the message. */
  | { readonly code: 'ACL_CONFLICT' }
  /** A check has an unknown name, resource or capability, or invalid arguments. */
  | { readonly code: 'ACL_CHECK_INVALID' };

export type AclError = SteppeError<AclErrorDetail>;

const failure = (detail: AclErrorDetail, message: string, cause?: unknown): AclError =>
  new SteppeError(detail, message, cause === undefined ? undefined : { cause });

export const permissionDenied = (): AclError => failure({ code: 'ACL_PERMISSION_DENIED' }, 'Permission denied');

export const tokenNotFound = (): AclError => failure({ code: 'ACL_TOKEN_NOT_FOUND' }, 'ACL token not found');

export const tokenExpired = (): AclError => failure({ code: 'ACL_TOKEN_EXPIRED' }, 'ACL token expired');

/** @param reason - the text of the verifier, without the token */
export const tokenMalformed = (reason: string): AclError =>
  failure({ code: 'ACL_TOKEN_MALFORMED' }, `failed to parse signed token: ${reason}`);

/** @param message - what is wrong with the signed token */
export const signedTokenInvalid = (message: string): AclError => failure({ code: 'ACL_TOKEN_MALFORMED' }, message);

export const policyUnreadable = (policy: string, cause: Error): AclError =>
  failure(
    { code: 'ACL_POLICY_UNREADABLE', policy },
    `failed to parse ${JSON.stringify(policy)}: ${cause.message}`,
    cause,
  );

/** Error of a remote port when no server answered or there is no leader. @param cause - the transport's error */
export const serversUnreachable = (message: string, cause?: unknown): AclError =>
  failure({ code: 'ACL_SERVERS_UNREACHABLE' }, message, cause);

/** @param at - position of the offending rule or character, if known */
export const policyInvalid = (message: string, at?: Position): AclError =>
  failure({ code: 'ACL_POLICY_INVALID', at }, message);

export const requestInvalid = (message: string): AclError => failure({ code: 'ACL_REQUEST_INVALID' }, message);

export const conflict = (message: string): AclError => failure({ code: 'ACL_CONFLICT' }, message);

export const checkInvalid = (message: string): AclError => failure({ code: 'ACL_CHECK_INVALID' }, message);
