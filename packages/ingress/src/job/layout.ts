// The ports, paths and host names that the tasks of the ingress and its commands agree on.

/** The port on which the proxy serves the private addresses of apps. */
export const PRIVATE_PORT = 4680;
/**
 * The mount point of the ingress's volume. Unlike a task's directory, it is hidden from tokens that may read the files
 * of allocations.
 */
export const VOLUME_DIRECTORY = '/certificates';
export const PROXY_FILE = `${VOLUME_DIRECTORY}/proxy.yml`;
export const CATALOG_SOCKET = `${VOLUME_DIRECTORY}/catalog.sock`;
export const ACCESS_LOG_SOCKET = `${VOLUME_DIRECTORY}/access-log.sock`;
/** The file in which Traefik kept its certificates when the ingress had no controller. */
export const SHARED_STORAGE = `${VOLUME_DIRECTORY}/acme.json`;
/** The proxy answers for this host once it has its routes. */
export const READY_HOST = 'ready.invalid';

/** The CA of the ACME server, relative to the controller's task directory. */
export const ACME_CA_FILE = 'local/acme-ca.pem';
export const CHALLENGE_PATH = '/.well-known/acme-challenge/';
/**
 * On port 80, this path answers {@link ORDER_WAITS} for a domain whose order a quota holds back. It exists because the
 * owner of an app may not read the controller's log.
 */
export const ORDER_STATE_PATH = `${CHALLENGE_PATH}steppe-order`;
export const ORDER_WAITS = 'waiting';

/** The file of the second Traefik, which ordered the certificates for the controller of 0.5.0. */
export const issuerStorage = (authority: string, allocId: string): string =>
  `${VOLUME_DIRECTORY}/issuer-${authority}-${allocId}.json`;

/** The host name under which other tasks reach an app. */
export const privateHost = (namespace: string, app: string, domain = 'nomad'): string =>
  `${app}.${namespace}.app.${domain}`.toLowerCase();
