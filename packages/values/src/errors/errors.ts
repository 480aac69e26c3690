/** Error codes of this package. */
export type ValuesErrorDetail =
  /** The string is not a valid Go duration (`1h30m`, `250ms`). */
  | { readonly code: 'DURATION_INVALID'; readonly text: string }
  /** The input is neither UTF-8 nor UTF-16 with a byte order mark, or has a zero byte. Lines and columns start at 1. */
  | { readonly code: 'ENCODING_INVALID'; readonly line: number; readonly column: number }
  /** The string is not a valid RFC 3339 timestamp. */
  | { readonly code: 'TIME_INVALID'; readonly text: string }
  /** Unknown flag or invalid value. The message is the same as in Go. */
  | { readonly code: 'FLAG_INVALID'; readonly flag: string };
