import { opensslCiphers } from '@steppe/config/internal';
import { trustAnchors } from '@steppe/runtime/tls/internal';
import { decodeAsciiText, errorMessage, SteppeError } from '@steppe/values';
import { fileProblem } from '@steppe/values/internal';
import { readFile } from 'node:fs/promises';
import { createSecureContext, type SecureContextOptions, type TlsOptions } from 'node:tls';

/** TLS settings of the HTTP listener. */
export interface TlsSettings {
  readonly caFile: string;
  readonly certFile: string;
  readonly keyFile: string;
  /** Requires a client certificate signed by the CA; its name is not checked. */
  readonly verifyClient: boolean;
  /** `tls12` or `tls13`. */
  readonly minVersion: string;
  /** In the format of `tls.tls_cipher_suites`; empty for the default. */
  readonly cipherSuites: string;
}

const VERSIONS: Readonly<Record<string, NonNullable<TlsOptions['minVersion']>>> = {
  tls12: 'TLSv1.2',
  tls13: 'TLSv1.3',
};

/**
 * Reads the configured files.
 * @throws TLS_FILE_UNREADABLE naming setting and path
 * @throws TLS_FILES_UNUSABLE, for example if the key does not match the certificate
 */
export async function loadTlsOptions(settings: TlsSettings): Promise<TlsOptions> {
  const [ca, cert, key] = await Promise.all([
    read('tls.ca_file', settings.caFile),
    read('tls.cert_file', settings.certFile),
    read('tls.key_file', settings.keyFile),
  ]);
  if (cert === undefined || key === undefined) {
    throw new SteppeError(
      { code: 'TLS_FILE_UNREADABLE' },
      'tls.cert_file and tls.key_file are required when tls.http is on',
    );
  }
  const options: TlsOptions = {
    // Without a list, Node.js would accept the client certificates of public CAs.
    ...trustAnchors(ca ?? []),
    cert,
    key,
    minVersion: VERSIONS[settings.minVersion] ?? 'TLSv1.2',
    ...(settings.cipherSuites === '' ? {} : { ciphers: opensslCiphers(settings.cipherSuites) }),
    requestCert: settings.verifyClient,
    rejectUnauthorized: settings.verifyClient,
    ALPNProtocols: ['http/1.1'],
  };
  assertUsable(options);
  return options;
}

/** @throws TLS_FILES_UNUSABLE */
export function assertUsable(options: SecureContextOptions): void {
  try {
    createSecureContext(options);
  } catch (error) {
    throw new SteppeError(
      { code: 'TLS_FILES_UNUSABLE' },
      `tls.cert_file and tls.key_file cannot be used together: ${errorMessage(error)}`,
      { cause: error },
    );
  }
}

async function read(setting: string, path: string): Promise<string | undefined> {
  if (path === '') return undefined;
  try {
    return decodeAsciiText(await readFile(path));
  } catch (error) {
    throw new SteppeError(
      { code: 'TLS_FILE_UNREADABLE' },
      `${setting}: cannot read ${path}: ${fileProblem(path, error)}`,
      { cause: error },
    );
  }
}
