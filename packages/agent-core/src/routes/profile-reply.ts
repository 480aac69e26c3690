import type { Reply } from '@steppe/http';
import { bytes } from '@steppe/http';
import type { ProfileResult } from '@steppe/profiling';

const NO_SNIFF = { 'X-Content-Type-Options': 'nosniff' };

const HEADERS = {
  text: { 'Content-Type': 'text/plain; charset=utf-8' },
  html: {
    'Content-Type': 'text/html; charset=utf-8',
    // The page is self-contained. The policy prevents it from sending profile data elsewhere and from being framed.
    'Content-Security-Policy':
      "default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'; frame-ancestors 'none'",
    'Referrer-Policy': 'no-referrer',
  },
} as const;

/** Creates the reply for a profile, with the headers that profiling tools expect. */
export function profileReply({ bytes: body, contentKind, filename }: ProfileResult): Reply {
  if (contentKind !== 'binary') return bytes(body, { ...NO_SNIFF, ...HEADERS[contentKind] });
  return bytes(body, {
    ...NO_SNIFF,
    'Content-Disposition': `attachment; filename="${filename}"`,
    'Content-Type': 'application/octet-stream',
  });
}
