import { readdirSync, readFileSync, statSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import tls from 'node:tls';

/** The environment variables that select CAs. */
export const TRUST_VARIABLES = ['SSL_CERT_FILE', 'SSL_CERT_DIR', 'NODE_EXTRA_CA_CERTS'] as const;

/** The first that exists is the system's bundle. */
const BUNDLES = [
  // Debian, Ubuntu, Arch
  '/etc/ssl/certs/ca-certificates.crt',
  // Red Hat, Fedora
  '/etc/pki/tls/certs/ca-bundle.crt',
  '/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem',
  // SUSE
  '/etc/ssl/ca-bundle.pem',
  // Alpine, macOS
  '/etc/ssl/cert.pem',
];
const DIRECTORIES = ['/etc/ssl/certs', '/etc/pki/tls/certs'];

/** Not `TRUSTED CERTIFICATE`: Red Hat's files with that label also list distrusted CAs. */
const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;
/** Errors that say nothing about the file, so a result without it must not be kept. */
const TRANSIENT: ReadonlySet<string> = new Set(['EMFILE', 'ENFILE', 'ENOMEM']);

export interface TrustedCas {
  /** In PEM format, without duplicates. */
  readonly certificates: readonly string[];
  /** One message for each file or directory that should have contributed, but could not. */
  readonly problems: readonly string[];
}

interface TrustSources {
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Prefix of the default locations. */
  readonly root?: string;
  readonly builtIn?: () => readonly string[];
}

/**
 * Reads the system's CAs. As in Go and OpenSSL, `SSL_CERT_FILE` replaces the default bundle, `SSL_CERT_DIR` replaces the
 * default directories, and both together exclude every other store. `NODE_EXTRA_CA_CERTS` is always added.
 * @throws if the process is out of file descriptors or memory
 */
export function readTrustedCas({ environment, root = '', builtIn = builtInCas }: TrustSources): TrustedCas {
  const { SSL_CERT_FILE: file = '', SSL_CERT_DIR: directories = '', NODE_EXTRA_CA_CERTS: extra = '' } = environment;
  const found = new CaCollector();
  if (file === '') BUNDLES.some((path) => found.addFile(root + path));
  else found.addFile(file, 'SSL_CERT_FILE');
  if (directories === '') for (const path of DIRECTORIES) found.addDirectory(root + path);
  for (const path of directories.split(delimiter)) if (path !== '') found.addDirectory(path, 'SSL_CERT_DIR');
  if (extra !== '') found.addFile(extra, 'NODE_EXTRA_CA_CERTS');
  if (file === '' || directories === '') for (const certificate of builtIn()) found.add(certificate);
  return { certificates: [...found.certificates.values()], problems: found.problems };
}

/** Since 22.15, Node.js also reads the stores of macOS and Windows, which are not files. */
function builtInCas(): readonly string[] {
  const { getCACertificates: read } = tls as { getCACertificates?: (store: string) => readonly string[] };
  return read === undefined ? tls.rootCertificates : [...read('default'), ...read('system')];
}

/** A path is optional unless a `variable` names it. */
class CaCollector {
  /** By their text without white space. Most occur in several places, and parsing them is the slow part. */
  readonly certificates = new Map<string, string>();
  readonly problems: string[] = [];

  /** @returns whether the text has a certificate */
  add(text: string): boolean {
    const found = text.match(CERTIFICATE) ?? [];
    for (const certificate of found) this.certificates.set(certificate.replace(/\s+/g, ''), certificate);
    return found.length > 0;
  }

  /** @returns whether the file could be read */
  addFile(path: string, variable?: string): boolean {
    const text = this.#attempt(path, variable, () => readRegularFile(path));
    if (text === undefined) return false;
    if (!this.add(text) && variable !== undefined && path !== '/dev/null') {
      this.problems.push(`${variable}: ${path} contains no certificate in PEM format`);
    }
    return true;
  }

  addDirectory(directory: string, variable?: string): void {
    for (const name of this.#attempt(directory, variable, () => readdirSync(directory)) ?? []) {
      const path = join(directory, name);
      // The default directories also hold private keys, which are unreadable on purpose.
      this.add(this.#attempt(path, variable, () => readRegularFile(path), variable === undefined) ?? '');
    }
  }

  #attempt<T>(path: string, variable: string | undefined, read: () => T, isQuiet = false): T | undefined {
    try {
      return read();
    } catch (error) {
      const { code = 'unknown error' } = error as NodeJS.ErrnoException;
      const problem = `${variable ?? "the system's CAs"}: cannot read ${path} (${code})`;
      if (TRANSIENT.has(code)) throw new Error(problem, { cause: error });
      if (!isQuiet && (variable !== undefined || code !== 'ENOENT')) this.problems.push(problem);
      return undefined;
    }
  }
}

/** Empty for anything but a regular file, because reading a pipe or a device may never end. */
const readRegularFile = (path: string): string => (statSync(path).isFile() ? readFileSync(path, 'latin1') : '');
