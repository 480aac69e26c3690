import { chooseProxy } from '#http-request';
import type { RequestOptions } from 'node:http';
import type { ConnectionOptions } from './connection-options.js';
import { PROXY_SCHEMES } from './proxy.js';

/** Destination of requests. */
export interface Target {
  readonly isSecure: boolean;
  /** Whether the address is a unix socket. */
  readonly isSocket: boolean;
  /** Whether the address is a unix socket or on loopback. */
  readonly isLocal: boolean;
  readonly options: RequestOptions;
  /** Prefix of every path, for an agent behind a gateway; has no trailing slash. */
  readonly directory: string;
  /** Address for messages, without the password. */
  readonly origin: string;
  readonly proxy: URL | undefined;
}

/** @throws an `Error` for an invalid address or proxy */
export function targetOf({ address, environment }: Pick<ConnectionOptions, 'address' | 'environment'>): Target {
  if (address.startsWith('unix://')) {
    const options = { socketPath: address.slice('unix://'.length) };
    return {
      isSecure: false,
      isSocket: true,
      isLocal: true,
      options,
      directory: '',
      origin: address,
      proxy: undefined,
    };
  }
  const url = URL.canParse(address) ? new URL(address) : undefined;
  if (url?.protocol !== 'http:' && url?.protocol !== 'https:') {
    throw new Error(`invalid address '${address}': it must be a http://, https:// or unix:// URL`);
  }
  const auth =
    url.username === '' ? {} : { auth: `${decodeURIComponent(url.username)}:${decodeURIComponent(url.password)}` };
  return {
    isSecure: url.protocol === 'https:',
    isSocket: false,
    isLocal: /^(localhost|127\.[\d.]+|\[::1\])$/.test(url.hostname),
    options: { host: url.hostname.replace(/^\[|\]$/g, ''), port: url.port, ...auth },
    directory: url.pathname.replace(/(?<!\/)\/+$/, ''),
    origin: url.origin,
    proxy: chooseProxy(url, environment, PROXY_SCHEMES),
  };
}
