import { certificateFault, expiredOn, timestamp } from '#http-request';
import type { RequestOptions } from 'node:https';
import type { DetailedPeerCertificate } from 'node:tls';
import type { ConnectionOptions } from './connection-options.js';
import { otherUseOf } from './other-ports.js';
import type { Target } from './target.js';

export interface FailedConnection {
  readonly options: ConnectionOptions;
  readonly target: Target;
  readonly request: RequestOptions;
  /** The agent's certificate, if the handshake got that far. */
  readonly peer: DetailedPeerCertificate | undefined;
}

interface NetworkError extends NodeJS.ErrnoException {
  readonly cert?: { readonly subjectaltname?: string };
}

const ADDRESS = '-address or NOMAD_ADDR';
const CLIENT_CERT = '-client-cert and -client-key, or NOMAD_CLIENT_CERT and NOMAD_CLIENT_KEY';
const MAX_NAMES = 20;

/** Advice after a request got no response; `undefined` if that is not known, or the error says it. */
export function connectionAdvice(error: unknown, connection: FailedConnection, nowMs: number): string | undefined {
  const { code = '', message, cert } = error as NetworkError;
  const { target, peer } = connection;
  if (code === 'ABORT_ERR') return undefined;
  const other = otherUseOf(target);
  if (other !== undefined)
    return `${target.options.port} is the default port of ${other}. Set ${ADDRESS} to the HTTP port, 4646 by default.`;
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') return nameAdvice(cert?.subjectaltname ?? '');
  const verification = verificationAdvice(code, connection, nowMs);
  if (verification !== undefined) return verification;
  // With TLS 1.3, an agent refuses a client certificate after the handshake, often without an alert.
  const isDropped = peer !== undefined && (code === 'ECONNRESET' || code === 'EPIPE');
  if (isDropped || /alert (?:certificate|bad certificate|unknown ca|handshake failure)/.test(message)) {
    return clientCertificateAdvice(connection, nowMs);
  }
  return target.proxy === undefined ? addressAdvice(code, target) : undefined;
}

function addressAdvice(code: string, { origin, isSocket }: Target): string | undefined {
  if (code === 'ECONNREFUSED' || (isSocket && code === 'ENOENT')) {
    return `No agent listens at ${origin}. Start one, or set ${ADDRESS} to the address that it binds (bind_addr).`;
  }
  if (code === 'ENOTFOUND' || code === 'EAI_AGAIN') return `The host name cannot be resolved. Check ${ADDRESS}.`;
  const isUnreachable = ['ETIMEDOUT', 'EHOSTUNREACH', 'ENETUNREACH'].includes(code);
  return isUnreachable ? `The host cannot be reached. Check ${ADDRESS}, and the firewall.` : undefined;
}

function nameAdvice(altNames: string): string {
  const entries = [...altNames.matchAll(/(?:^|, )(DNS|IP Address):([\w.:*-]+)/g)].slice(0, MAX_NAMES);
  const names = entries.map(([, , name]) => name);
  const dnsName = entries.find(([, type, name]) => type === 'DNS' && name?.includes('*') === false)?.[2];
  if (names.length === 0) return "The agent's certificate names no host. Replace its tls.cert_file.";
  const flag = dnsName === undefined ? '' : `, or set -tls-server-name=${dnsName} or NOMAD_TLS_SERVER_NAME`;
  return `The agent's certificate is valid for ${names.join(', ')}. Use one of these in the address${flag}.`;
}

function verificationAdvice(code: string, { options, peer }: FailedConnection, nowMs: number): string | undefined {
  const fault = peer && certificateFault(code, peer, nowMs);
  if (fault === undefined) return undefined;
  const time = `, and this machine's time is ${timestamp(nowMs)}`;
  const cas = options.caCert || options.caPath || "the system's CAs";
  const rest = {
    expired: `${time}. Renew the agent's tls.cert_file and reload it, or correct the clock.`,
    early: `${time}. Correct the clock that is wrong.`,
    untrusted: `, which is not in ${cas}. Set -ca-cert or NOMAD_CACERT to a copy of the agent's tls.ca_file.`,
    usage: ". The agent's tls.cert_file needs serverAuth.",
  }[fault.kind];
  return `The agent's certificate ${fault.text}${rest}`;
}

function clientCertificateAdvice({ options: { clientCert }, request }: FailedConnection, nowMs: number): string {
  if (clientCert === '') return `An agent with tls.verify_https_client needs a client certificate. Set ${CLIENT_CERT}.`;
  const date = expiredOn(request.cert as string, nowMs);
  return date === undefined
    ? `The agent may have refused the client certificate ${clientCert}: a CA in its tls.ca_file must have signed it.`
    : `The client certificate ${clientCert} expired on ${date}. Replace it: steppe tls cert create -cli`;
}
