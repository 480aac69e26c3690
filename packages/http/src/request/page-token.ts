/** Marks a token whose position cannot be sent in a header as it is. */
const ENCODED = 'b64.';
/** Printable ASCII. Parsers trim spaces from the ends of a header. */
const HEADER_SAFE = /^(?! )[ -~]*(?<! )$/;

/** The value of `X-Nomad-NextToken` for a position in a list, which may be any string. */
export function encodePageToken(position: string): string {
  if (HEADER_SAFE.test(position) && !position.startsWith(ENCODED)) return position;
  // JSON preserves unpaired surrogates, which UTF-8 would replace.
  return ENCODED + Buffer.from(JSON.stringify(position)).toString('base64url');
}

/** The position that `next_token` names. Clients may also send a position itself. */
export function decodePageToken(token: string): string {
  if (!token.startsWith(ENCODED)) return token;
  try {
    const position: unknown = JSON.parse(Buffer.from(token.slice(ENCODED.length), 'base64url').toString('utf8'));
    return typeof position === 'string' ? position : token;
  } catch {
    return token;
  }
}
