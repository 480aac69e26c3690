import { createCa, createCertificateRequest, createKey, issueCertificate } from '@steppe/certificates';
import { isIP } from 'node:net';
import type { Certificate } from '../job/certificates.js';
import { CHALLENGE_PATH } from '../job/layout.js';
import { METRICS_HOST } from './counter-exchange.js';
import type { RouteTable } from './route-table.js';

const TEN_YEARS_MS = 3_650 * 86_400_000;
const DEFAULT_NAME = 'no-certificate.invalid';

export type KeyPair = Pick<Certificate, 'chain' | 'key'>;

interface ProxyOptions {
  readonly certificates: readonly KeyPair[];
  readonly defaultCertificate: KeyPair;
  readonly issuerPort: number;
  /** The ranges from which the tasks and containers of this node connect. */
  readonly localRanges: readonly string[];
}

/**
 * The configuration for Traefik's file provider, which has everything that does not depend on jobs. No text of a tag
 * gets into it, because one mistake makes Traefik reject the whole file.
 */
export function proxyConfig(
  { NodeAddresses }: RouteTable,
  { certificates, defaultCertificate, issuerPort, localRanges }: ProxyOptions,
): object {
  const nodes = NodeAddresses.filter((address) => isIP(address) !== 0 && !address.includes('%'));
  return {
    http: {
      routers: {
        challenges: { rule: `PathPrefix(\`${CHALLENGE_PATH}\`)`, entryPoints: ['web'], service: 'issuer' },
        metrics: { rule: `Host(\`${METRICS_HOST}\`)`, entryPoints: ['private'], service: 'prometheus@internal' },
      },
      services: {
        unavailable: { loadBalancer: { passHostHeader: true } },
        issuer: { loadBalancer: { servers: [{ url: `https://127.0.0.1:${issuerPort}` }], serversTransport: 'issuer' } },
      },
      // Traefik trusts only the controller's certificate, so no other program on that port gets the challenges.
      serversTransports: { issuer: { serverName: DEFAULT_NAME, rootCAs: [defaultCertificate.chain] } },
      middlewares: { nodes: { ipAllowList: { sourceRange: [...localRanges, ...nodes] } } },
    },
    // A TCP service without servers closes each connection.
    tcp: { services: { unavailable: { loadBalancer: { proxyProtocol: { version: 2 } } } } },
    tls: {
      options: { http1: { alpnProtocols: ['http/1.1'] } },
      ...(certificates.length > 0 && { certificates: certificates.map(filesOf) }),
      stores: { default: { defaultCertificate: filesOf(defaultCertificate) } },
    },
  };
}

const filesOf = ({ chain, key }: KeyPair): object => ({ certFile: chain, keyFile: key });

/**
 * An untrusted certificate for the names that have none. Without it, Traefik generates an RSA key before it applies any change
 * of routes, which takes seconds on a busy node.
 */
export async function createDefaultCertificate(nowMs: number): Promise<KeyPair> {
  const lifetime = { nowMs, lifetimeMs: TEN_YEARS_MS };
  const key = createKey();
  const request = await createCertificateRequest(key);
  const ca = await createCa({ name: 'Steppe ingress', ...lifetime });
  return { chain: await issueCertificate({ request, dnsNames: [DEFAULT_NAME], ...lifetime }, ca), key };
}
