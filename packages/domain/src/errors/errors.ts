import type { Hcl1SyntaxDetail } from '@steppe/hcl/internal';
import type { ValuesErrorDetail } from '@steppe/values/internal';

/** Error codes of this package. */
export type DomainErrorDetail =
  /** A source is neither HCL (version 1) nor JSON. */
  | Hcl1SyntaxDetail
  | ValuesErrorDetail
  /** A string is not a byte size (`1M`, `512KiB`). */
  | { readonly code: 'BYTE_SIZE_INVALID'; readonly text: string }
  /** A string is not a cron expression. */
  | { readonly code: 'CRON_INVALID'; readonly text: string }
  /** A field of an object has a value of the wrong kind. */
  | { readonly code: 'FIELD_INVALID'; readonly path: string }
  /** A field requests an unsupported feature. */
  | { readonly code: 'FIELD_UNSUPPORTED'; readonly path: string }
  /** A JSON value has the wrong type; the message names field and type as Go does. */
  | { readonly code: 'WIRE_INVALID'; readonly field: string };
