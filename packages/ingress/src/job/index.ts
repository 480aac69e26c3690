/**
 * What the commands that write the job of the ingress share with its tasks. Not a public API.
 * @packageDocumentation
 */
export {
  CERTIFICATES,
  DEFAULT_MEMORY,
  DEFAULT_READ_TIMEOUT,
  INGRESS,
  ingressSettingsOf,
  servedBy,
  type IngressSettings,
  type NewSettings,
} from './settings.js';
export { parseAcmeAccount, parseAcmeStorage } from './acme-storage.js';
export { chooseCertificates } from './certificate-choice.js';
export {
  accountPath,
  authorityOf,
  listCertificates,
  parseCertificate,
  storeAccount,
  storeCertificate,
  validityOf,
  type Certificate,
  type Validity,
} from './certificates.js';
export {
  ACME_CA_FILE,
  issuerStorage,
  ORDER_STATE_PATH,
  ORDER_WAITS,
  PRIVATE_PORT,
  privateHost,
  READY_HOST,
  SHARED_STORAGE,
  VOLUME_DIRECTORY,
} from './layout.js';
export { COUNTER_ARGUMENTS, exportQueueOf, proxyArguments, requestLogVariables } from './traefik-arguments.js';
