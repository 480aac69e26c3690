export type { CertificateAuthority } from './authority.js';
export { createCa } from './authority.js';
export { createCertificateRequest } from './certificate-request.js';
export type { CertificateOrder } from './issue-certificate.js';
export { issueCertificate } from './issue-certificate.js';
export { createKey } from './keys.js';
export type { Lifetime } from './validity.js';
