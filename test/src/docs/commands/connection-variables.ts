import type { CLIENT_FLAGS } from '../../../../packages/cli/src/shared/command.js';

/** The environment variable that each connection flag falls back to; empty if there is none. */
export const CONNECTION_VARIABLES: Readonly<Record<keyof typeof CLIENT_FLAGS, string>> = {
  address: 'NOMAD_ADDR',
  region: 'NOMAD_REGION',
  namespace: 'NOMAD_NAMESPACE',
  token: 'NOMAD_TOKEN',
  'ca-cert': 'NOMAD_CACERT',
  'ca-path': 'NOMAD_CAPATH',
  'client-cert': 'NOMAD_CLIENT_CERT',
  'client-key': 'NOMAD_CLIENT_KEY',
  'tls-server-name': 'NOMAD_TLS_SERVER_NAME',
  'tls-skip-verify': 'NOMAD_SKIP_VERIFY',
  insecure: '',
  'no-color': 'NOMAD_CLI_NO_COLOR',
  'force-color': 'NOMAD_CLI_FORCE_COLOR',
};
