// What the tasks of the ingress agree on.

export const PRIVATE_PORT = 4680;
/** Only there are files hidden from tokens that may read those of allocations. */
export const VOLUME_DIRECTORY = '/certificates';
export const PROXY_FILE = `${VOLUME_DIRECTORY}/proxy.yml`;
export const CATALOG_SOCKET = `${VOLUME_DIRECTORY}/catalog.sock`;
export const ACCESS_LOG_SOCKET = `${VOLUME_DIRECTORY}/access-log.sock`;
/** Where the Traefik of an earlier ingress without a controller has kept its certificates. */
export const SHARED_STORAGE = `${VOLUME_DIRECTORY}/acme.json`;
/** The proxy answers for this host once it has its routes. */
export const READY_HOST = 'ready.invalid';

/** In the directory of the controller. */
export const ACME_CA_FILE = 'local/acme-ca.pem';
export const CHALLENGE_PATH = '/.well-known/acme-challenge/';
/** On port 80, it answers {@link ORDER_WAITS} for a domain whose order a share holds back. A team cannot read the log. */
export const ORDER_STATE_PATH = `${CHALLENGE_PATH}steppe-order`;
export const ORDER_WAITS = 'waiting';

/** The file of the second Traefik, which orders the certificates for the controller of 0.5.0. */
export const issuerStorage = (authority: string, allocId: string): string =>
  `${VOLUME_DIRECTORY}/issuer-${authority}-${allocId}.json`;

export const privateHost = (namespace: string, app: string, domain = 'nomad'): string =>
  `${app}.${namespace}.app.${domain}`.toLowerCase();
