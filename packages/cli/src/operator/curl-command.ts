import type { ConnectionOptions } from '@steppe/api/node';
import { shellWord } from '@steppe/command-line';

interface CurlRequest {
  readonly method: string;
  /** With the query. */
  readonly path: string;
  readonly headers: readonly (readonly [name: string, value: string])[];
  readonly connection: ConnectionOptions;
  /** The value of `-token`. A token from the environment is referenced, not printed. */
  readonly token: string | undefined;
}

/** A command line for curl that sends the same request, safe to paste into a shell. */
export function curlCommand({ method, path, headers, connection, token }: CurlRequest): string {
  const { address, caCert, caPath, clientCert, clientKey, tlsSkipVerify, httpAuth } = connection;
  const socket = /^unix:\/\/(.*)$/.exec(address)?.[1];
  const files = [
    ['--unix-socket', socket ?? ''],
    ['--cacert', caCert],
    ['--capath', caPath],
    ['--cert', clientCert],
    ['--key', clientKey],
  ] as const;
  const hasToken = headers.some(([name]) => name.toLowerCase() === 'x-nomad-token');
  const ofToken =
    token === undefined || token === ''
      ? '-H "X-Nomad-Token: ${NOMAD_TOKEN}"'
      : `-H ${shellWord(`X-Nomad-Token: ${token}`)}`;
  return [
    'curl',
    ...(method === 'GET' ? [] : [`-X ${shellWord(method)}`]),
    ...(method === 'GET' || method === 'DELETE' ? [] : ['--data-binary @-']),
    ...(tlsSkipVerify ? ['--insecure'] : []),
    ...files.filter(([, file]) => file !== '').map(([flag, file]) => `${flag} ${shellWord(file)}`),
    ...(httpAuth === '' ? [] : ['--user "${NOMAD_HTTP_AUTH}"']),
    ...headers.map((header) => `-H ${shellWord(header.join(': '))}`),
    ...(connection.token === '' || hasToken ? [] : [ofToken]),
    shellWord(`${socket === undefined ? address.replace(/(?<!\/)\/+$/, '') : 'http://localhost'}${path}`),
  ].join(' \\\n  ');
}
