import { token } from '@steppe/runtime/di';

/** Port: reads the uploads of this node's allocations from servers; the application may bind it. */
export interface UploadLink {
  /** In calling order. */
  servers(): readonly string[];
  read(
    server: string,
    query: { readonly allocId: string; readonly minIndex: number; readonly digest: string },
    signal: AbortSignal,
  ): AsyncIterable<Uint8Array>;
}
export const UploadLink = token<UploadLink>('@steppe/client/UploadLink');
