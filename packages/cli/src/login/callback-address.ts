import { UsageError } from '../shared/command.js';

/** Where the provider sends the browser after a login. */
export interface CallbackAddress {
  /** An IPv6 address has brackets. */
  readonly host: string;
  readonly port: number;
}

export const DEFAULT_CALLBACK = 'localhost:4649';
export const CALLBACK_PATH = '/oidc/callback';
const MAX_PORT = 65_535;

/** @throws UsageError */
export function callbackAddress(text: string): CallbackAddress {
  const [, host, port] = /^([\w.-]+|\[[\da-f:.]+\]):(\d{1,5})$/i.exec(text) ?? [];
  if (host === undefined || Number(port) > MAX_PORT)
    throw new UsageError(`-oidc-callback-addr must be a host and a port such as ${DEFAULT_CALLBACK}, got ${text}`);
  return { host, port: Number(port) };
}

export const redirectUri = ({ host, port }: CallbackAddress): string => `http://${host}:${port}${CALLBACK_PATH}`;
