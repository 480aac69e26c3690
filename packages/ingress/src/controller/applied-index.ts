import type { Clock } from '@steppe/runtime';
import { httpRequest } from '@steppe/runtime/http/internal';
import { PRIVATE_PORT } from '../job/layout.js';
import { INDEX_HEADER, INDEX_HOST } from './catalog-entries.js';
import type { CatalogServer } from './catalog-server.js';

const LIMITS = { timeoutMs: 3_000, maxBytes: 1_024 };

/** The index of the newest route table by which the proxy routes; 0 if that is unknown. Never rejects. */
export async function readAppliedIndex(catalog: CatalogServer, clock: Clock, port = PRIVATE_PORT): Promise<number> {
  const request = { host: '127.0.0.1', port, path: '/', headers: { host: INDEX_HOST }, agent: false };
  const { index } = catalog;
  try {
    const { headers } = await httpRequest(request, { ...LIMITS, clock });
    return catalog.newestLike(Number(headers[INDEX_HEADER] ?? 0));
  } catch (error) {
    // A proxy that does not listen routes nothing, and it starts with the current catalog.
    return (error as NodeJS.ErrnoException).code === 'ECONNREFUSED' ? index : 0;
  }
}
