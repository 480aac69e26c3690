import { shellWord } from '@steppe/command-line';
import { CLIENT_FLAGS, connectionOf, defineCommand, findLiveConnection, savedFor } from '../shared/command.js';

const VARIABLES = {
  NOMAD_ADDR: 'address',
  NOMAD_REGION: 'region',
  NOMAD_NAMESPACE: 'namespace',
  NOMAD_CACERT: 'caCert',
  NOMAD_CAPATH: 'caPath',
  NOMAD_CLIENT_CERT: 'clientCert',
  NOMAD_CLIENT_KEY: 'clientKey',
  NOMAD_TLS_SERVER_NAME: 'tlsServerName',
  NOMAD_SKIP_VERIFY: 'tlsSkipVerify',
  NOMAD_TOKEN: 'token',
} as const;

export const env = defineCommand({
  flags: CLIENT_FLAGS,
  takes: '',
  help: 'Prints the connection that commands use, including its token, as variables for `nomad` and other programs: eval "$(steppe env)".',
  run: async ({ flags, io }) => {
    // The variables may be from an earlier run, and name a server that has failed since.
    const isSaved = savedFor(connectionOf({ flags, io }).address, io.environment) !== undefined;
    const environment = isSaved ? { ...io.environment, NOMAD_ADDR: '' } : io.environment;
    const connection = await findLiveConnection({ flags, io: { ...io, environment } });
    for (const [name, option] of Object.entries(VARIABLES)) {
      const value = connection[option];
      if (value !== '' && value !== false) io.writeOut(`export ${name}=${shellWord(String(value))}\n`);
    }
    return 0;
  },
});
