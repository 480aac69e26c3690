import type { ProfileResult } from '../profiler/profiler.js';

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

/** The response headers that profiling tools expect. */
export function profileHeaders({ contentKind, filename }: ProfileResult): Readonly<Record<string, string>> {
  if (contentKind !== 'binary') return { ...NO_SNIFF, ...HEADERS[contentKind] };
  return {
    ...NO_SNIFF,
    'Content-Disposition': `attachment; filename="${filename}"`,
    'Content-Type': 'application/octet-stream',
  };
}

export const HEAP_SNAPSHOT_HEADERS: Readonly<Record<string, string>> = {
  ...profileHeaders({ bytes: new Uint8Array(), contentKind: 'binary', filename: 'heap.heapsnapshot' }),
  'Cache-Control': 'no-store',
};
