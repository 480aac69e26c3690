import { fileInEffect } from '@steppe/certificates/internal';
import type { AgentConfig } from '@steppe/config';
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';

/** Digests of the files that the TLS settings name, by setting. They show whether a certificate has been renewed. */
export function tlsFiles({ tls, dataDir }: Pick<AgentConfig, 'tls' | 'dataDir'>): ReadonlyMap<string, string> {
  const paths = {
    'tls.ca_file': fileInEffect(tls.caFile, dataDir),
    'tls.cert_file': tls.certFile,
    'tls.key_file': tls.keyFile,
  };
  return new Map(Object.entries(paths).map(([setting, path]) => [setting, path === '' ? '' : hashFile(path)]));
}

function hashFile(path: string): string {
  try {
    return createHash('sha256').update(readFileSync(path)).digest('hex');
  } catch {
    // The listener that uses the file reports that it cannot be read.
    return '';
  }
}
