import { LRUCache } from 'lru-cache';
import { isIP } from 'node:net';
import tls, { type ConnectionOptions, type SecureContext } from 'node:tls';
import { UNKNOWN_CA } from './certificate-fault.js';
import { trustAnchors, type Pem } from './trust-anchors.js';
import { readTrustedCas, TRUST_VARIABLES, type TrustedCas } from './trusted-cas.js';

interface ClientTlsSettings {
  /** The only CAs to trust, even if it is empty; default: the system's. */
  readonly ca?: Pem | readonly Pem[] | undefined;
  readonly cert?: Pem | undefined;
  readonly key?: Pem | undefined;
  /** Default true. */
  readonly verify?: boolean;
  /** The name or IP address that the certificate must have; default, also if empty: the host of the connection. */
  readonly serverName?: string | undefined;
}

type NameOptions = Pick<ConnectionOptions, 'servername' | 'checkServerIdentity'>;

export type ClientTlsOptions = NameOptions &
  Pick<ConnectionOptions, 'ca' | 'allowPartialTrustChain' | 'cert' | 'key' | 'rejectUnauthorized' | 'secureContext'>;

interface SystemTrust extends TrustedCas {
  /** The values of the variables when the CAs were read. */
  readonly variables: string;
  /** By client certificate and key. */
  readonly contexts: LRUCache<string, SecureContext>;
}

/** Each context holds a copy of all CAs, and rotated client certificates leave theirs behind. */
const MAX_CONTEXTS = 8;

let system: SystemTrust | undefined;

/**
 * Options for a TLS connection to anything outside of the cluster's mutual TLS. The system's CAs are read and parsed when
 * the first connection needs them.
 * @throws if the client certificate is unusable, or the process is out of file descriptors
 */
export function clientTls({ ca, cert, key, verify = true, serverName = '' }: ClientTlsSettings = {}): ClientTlsOptions {
  // HTTP agents pool connections by these options, and not by `secureContext`.
  const own = { ...(cert !== undefined && { cert }), ...(key !== undefined && { key }) };
  const trust = ca !== undefined || !verify ? trustAnchors(ca ?? []) : { secureContext: systemContext(own) };
  return { ...own, ...trust, ...(serverName !== '' && nameOptions(serverName)), rejectUnauthorized: verify };
}

/** Options that require a name or an IP address in the server's certificate. SNI does not allow addresses. */
export const nameOptions = (name: string): NameOptions =>
  isIP(name) === 0
    ? { servername: name }
    : { servername: '', checkServerIdentity: (_, certificate) => tls.checkServerIdentity(name, certificate) };

/** Options for the connection to a proxy itself. */
export const proxyTls = (proxy: URL): ClientTlsOptions => (proxy.protocol === 'https:' ? clientTls() : {});

/** If a server's CA is unknown and some of the system's could not be read, returns an error that says both. */
export function withTrustProblems(error: Error): Error {
  const problems = system?.problems ?? [];
  const { code = '' } = error as NodeJS.ErrnoException;
  if (problems.length === 0 || !UNKNOWN_CA.test(code)) return error;
  return Object.assign(new Error([error.message, ...problems].join('; '), { cause: error }), { code });
}

/** Makes `fetch` and other clients of this process trust the system's CAs, if Node.js can (22.19, 24.5). */
export function trustSystemByDefault(): void {
  const { setDefaultCACertificates: set } = tls as { setDefaultCACertificates?: (cas: readonly string[]) => void };
  try {
    set?.(systemTrust().certificates);
  } catch (error) {
    // Unlike a secure context, it refuses the whole list for one invalid certificate.
    warn(`extensions do not trust the system's CAs: ${(error as Error).message}`);
  }
}

function systemContext(own: Pick<ConnectionOptions, 'cert' | 'key'>): SecureContext {
  const { certificates, contexts } = systemTrust();
  const id = JSON.stringify([own.cert, own.key]);
  const context = contexts.get(id) ?? tls.createSecureContext({ ...own, ...trustAnchors(certificates) });
  contexts.set(id, context);
  return context;
}

function systemTrust(): SystemTrust {
  const variables = TRUST_VARIABLES.map((name) => process.env[name]).join('\0');
  if (system?.variables === variables) return system;
  system = {
    ...readTrustedCas({ environment: process.env }),
    variables,
    contexts: new LRUCache({ max: MAX_CONTEXTS }),
  };
  // The other CAs stay in use: a stale variable must not break connections that do not depend on it.
  for (const problem of system.problems) warn(problem);
  return system;
}

const warn = (message: string): void => process.emitWarning(message, 'TlsWarning');
