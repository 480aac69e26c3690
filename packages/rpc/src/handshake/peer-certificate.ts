import { certificateFault, timestamp } from '@steppe/runtime/tls/internal';
import type { TLSSocket } from 'node:tls';
import type { PeerRole } from '../method/rpc-method.js';
import type { RpcIdentity } from './peer-identity.js';
import { quote, Refusal } from './refusal.js';
import type { RpcTls } from './security.js';

/** A name that identifies an agent in a certificate. */
interface AgentName {
  readonly role: PeerRole;
  readonly region: string;
}

/**
 * Returns the DNS names among a certificate's subject alternative names. As in Go, the common name is ignored.
 * @param subjectAltName - as formatted by `node:tls`: `DNS:server.global.nomad, DNS:localhost, IP Address:127.0.0.1`
 */
function dnsNames(subjectAltName: string): readonly string[] {
  // Node.js quotes names with special characters. The quoted string must not be parsed as entries.
  const unquoted = subjectAltName.replaceAll(/"(?:[^"\\]|\\.)*"?/g, '');
  return unquoted.split(', ').flatMap((entry) => (entry.startsWith('DNS:') ? [entry.slice('DNS:'.length)] : []));
}

/** Returns the agent names in a certificate's subject alternative names. */
export function agentNames(subjectAltName: string): readonly AgentName[] {
  return dnsNames(subjectAltName).flatMap((name) => {
    const [, role, region] = /^(server|client)\.([^.]+)\.nomad$/.exec(name) ?? [];
    return region === undefined ? [] : [{ role: role as PeerRole, region }];
  });
}

/**
 * Verifies that a known CA has signed the peer's certificate, and that it permits the announced identity.
 * @throws Refusal `certificate`, `role`, `region`
 */
export function checkCertificate(socket: TLSSocket, identity: RpcIdentity, tls: RpcTls): void {
  checkTrusted(socket);
  checkCertificateNames(socket.getPeerCertificate().subjectaltname ?? '', identity, tls.verifyServerHostname);
}

/** Verifies that the peer's certificate is valid, and that a known CA has signed it. @throws Refusal `certificate` */
export function checkTrusted(socket: TLSSocket): void {
  if (socket.authorized) return;
  // An error code, although it is typed as an `Error`.
  const code = (socket.authorizationError as unknown as string | null) ?? '';
  const peer = socket.getPeerCertificate(true);
  if (!('raw' in peer)) throw new Refusal('certificate', 'TLS failed: no certificate; agents need tls.cert_file');
  // OpenSSL has used the system's clock.
  const nowMs = Date.now();
  const fault = certificateFault(code, peer, nowMs);
  if (fault === undefined) throw new Refusal('certificate', `TLS failed: ${code}`);
  const sentence = (owner: string, verifier: string): string => {
    const time = `, and ${verifier} time is ${timestamp(nowMs)}`;
    const rest = {
      expired: `${time}; renew ${owner} tls.cert_file and reload, or correct the clock`,
      early: `${time}; correct the clock that is wrong`,
      untrusted: `, which is not in ${verifier} tls.ca_file; both agents need the same CA`,
      usage: `; ${owner} tls.cert_file needs serverAuth and clientAuth`,
    }[fault.kind];
    return `TLS failed: ${owner} certificate ${fault.text}${rest} (${code})`;
  };
  throw new Refusal('certificate', sentence('its', "this agent's"), { toPeer: sentence("this agent's", 'its') });
}

/**
 * Checks that the certificate permits the announced identity. Only a certificate with `server.<region>.nomad` is valid for
 * a server. It is also valid for the client role, because one agent can have both.
 * @param isNameNeeded - `verify_server_hostname`: whether a client needs an agent name, too
 * @throws Refusal `role`, `region`
 */
export function checkCertificateNames(
  subjectAltName: string,
  { role, region }: RpcIdentity,
  isNameNeeded: boolean,
): void {
  const names = dnsNames(subjectAltName);
  if (names.includes(`server.${region}.nomad`) || names.includes(`${role}.${region}.nomad`)) return;
  const fix = `replace it with one that has the name ${quote(`${role}.${region}.nomad`)} (steppe tls cert create -${role})`;
  const agents = agentNames(subjectAltName);
  if (agents.some((name) => name.role === 'server' || name.role === role)) {
    throw new Refusal('region', `the certificate is not for region ${quote(region)}; ${fix}`);
  }
  if (names.some((name) => name.startsWith('cli.'))) {
    throw new Refusal('role', `the certificate is for the command line, not for a ${role}; ${fix}`);
  }
  if (role === 'server') throw new Refusal('role', `the certificate is not for a server; ${fix}`);
  if (isNameNeeded) {
    const line = 'or give the servers tls { verify_server_hostname = false }';
    throw new Refusal('role', `the certificate is not for a client; ${fix}, ${line}`);
  }
}
