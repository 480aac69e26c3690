import { formatEndpoint, initCluster, type INIT_FLAGS, type SetupHost } from '@steppe/setup/internal';
import type { FlagValues } from '@steppe/values';
import { withClusterBackup } from '../backups/fetch-cluster.js';
import { describeRecovery } from '../machine/recovery-commands.js';
import type { CliIo } from '../shared/cli-io.js';
import { createCommandClient } from '../shared/command.js';

/** Implements `steppe init -restore`. */
export function restoreCluster(
  wanted: string,
  { flags, io }: { readonly flags: FlagValues<typeof INIT_FLAGS>; readonly io: CliIo },
  host: SetupHost,
): Promise<void> {
  return withClusterBackup(wanted, { flags, io }, ({ backup }) =>
    initCluster(flags, host, backup, ({ api, token }, nodeIds) => {
      // The advice is read from the new server, because the user's saved connection may still point to the lost
      // machine.
      const { ca, name: tlsServerName } = api.trust;
      const connection = JSON.stringify({ address: `https://${formatEndpoint(api)}`, ca, tlsServerName, token });
      const environment = { STEPPE_CONNECTION: connection };
      return describeRecovery(createCommandClient({ flags: {}, io: { environment } }), nodeIds);
    }),
  );
}
