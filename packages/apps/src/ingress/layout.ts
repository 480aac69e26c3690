// What the tasks of the ingress agree on.

export const PRIVATE_PORT = 4680;
/** Only there are files hidden from tokens that may read those of allocations. */
export const VOLUME_DIRECTORY = '/certificates';
export const PROXY_FILE = `${VOLUME_DIRECTORY}/proxy.yml`;
export const ORDERS_FILE = `${VOLUME_DIRECTORY}/orders.yml`;
export const CATALOG_SOCKET = `${VOLUME_DIRECTORY}/catalog.sock`;
/** Where an ingress without a controller has its certificates. */
export const SHARED_STORAGE = `${VOLUME_DIRECTORY}/acme.json`;
/** The proxy answers for this host once it has its routes. */
export const READY_HOST = 'ready.invalid';

/** Traefik renews all that it has stored for ever, so each allocation begins with nothing. */
export const issuerStorage = (authority: string, allocId: string): string =>
  `${VOLUME_DIRECTORY}/issuer-${authority}-${allocId}.json`;

export const privateHost = (namespace: string, app: string, domain = 'nomad'): string =>
  `${app}.${namespace}.app.${domain}`.toLowerCase();
