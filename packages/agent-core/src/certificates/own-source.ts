import type { AgentConfig } from '@steppe/config';
import { X509Certificate } from 'node:crypto';
import { neededNames, type CertificateIssuer } from './certificate-issuer.js';
import type { CertificateSource } from './certificate-renewal.js';

/** A server signs its own certificates, so it needs no quorum to renew them. */
export const ownSource = (config: AgentConfig, issuer: CertificateIssuer): CertificateSource => ({
  isOutdated: (pem) => {
    const certificate = new X509Certificate(pem);
    const { dnsNames, addresses } = neededNames(config);
    return (
      dnsNames.some((name) => certificate.checkHost(name) === undefined) ||
      // Certificates of `tls cert create` lack this one, which is no reason to replace them.
      addresses.some((address) => address !== '::1' && certificate.checkIP(address) === undefined)
    );
  },
  obtain: async (request) => issuer.issue(request, await issuer.readOwnNames()),
});
