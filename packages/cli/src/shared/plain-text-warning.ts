import type { ConnectionOptions } from '@steppe/api/node';
import type { CliIo } from './cli-io.js';

/** The addresses that each command has warned about; one command may create several clients. */
const warned = new WeakMap<object, Set<string>>();

/** Warns if a credential is about to travel without the TLS that the other options suggest. */
export function warnOfPlainText(options: ConnectionOptions, io: Partial<Pick<CliIo, 'writeError'>>): void {
  const { address, token, httpAuth, caCert, caPath, clientCert, tlsServerName } = options;
  const url = URL.canParse(address) ? new URL(address) : undefined;
  if (url?.protocol !== 'http:' || ![token, httpAuth, url.password].some(Boolean)) return;
  const known = warned.get(io) ?? new Set();
  if (![caCert, caPath, clientCert, tlsServerName].some(Boolean) || known.has(url.origin)) return;
  warned.set(io, known.add(url.origin));
  io.writeError?.(
    `Warning: credentials go to ${url.origin} in plain text; the TLS settings need an https:// address\n`,
  );
}
