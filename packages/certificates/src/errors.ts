import { SteppeError } from '@steppe/values';

/** Error codes of this package. */
export type CertificateErrorDetail =
  /** The CA has expired, or its key is unreadable or belongs to none of the given certificates. */
  | { readonly code: 'CA_UNUSABLE' }
  /** A certificate request is malformed, not signed by its key, or has a key that is not accepted. */
  | { readonly code: 'CERTIFICATE_REQUEST_INVALID' }
  /** The text of a join token is incomplete or altered. The message never quotes it. */
  | { readonly code: 'JOIN_TOKEN_MALFORMED' };

export const certificateError = (
  code: CertificateErrorDetail['code'],
  message: string,
  cause?: unknown,
): SteppeError<CertificateErrorDetail> =>
  new SteppeError({ code }, message, cause === undefined ? undefined : { cause });
