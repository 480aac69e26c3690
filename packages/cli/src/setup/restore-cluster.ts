import { initCluster, type INIT_FLAGS, type SetupHost } from '@steppe/setup/internal';
import { makeDirectoryDurably, replaceFile } from '@steppe/runtime/internal';
import type { FlagValues } from '@steppe/values';
import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { requireClientIfAllLost, withClusterBackup } from '../backups/fetch-cluster.js';
import { removeLostMachines } from '../machine/lost-cluster.js';
import { provideTraefik } from '../machine/provide-traefik.js';
import type { CliIo } from '../shared/cli-io.js';
import { createCommandClient } from '../shared/command.js';

/** Implements `steppe init -restore`. */
export function restoreCluster(
  wanted: string,
  { flags, io }: { readonly flags: FlagValues<typeof INIT_FLAGS>; readonly io: CliIo },
  host: SetupHost,
): Promise<void> {
  requireClientIfAllLost(flags);
  return withClusterBackup(wanted, { flags, io }, async ({ backup, untilMs }) => {
    const connection = await initCluster(flags, host, backup);
    if (flags['all-lost'] !== true || connection === undefined) return;
    // The user's saved connection may still point to the lost machine.
    const own = withConnection(io, connection);
    const install = async (path: string, program: Buffer): Promise<void> => {
      await makeDirectoryDurably(dirname(path));
      await replaceFile(path, program, { mode: 0o755 });
    };
    await provideTraefik(
      createCommandClient({ flags: {}, io: own }),
      { has: async (path) => existsSync(path), install },
      own,
    );
    await removeLostMachines(own, untilMs);
  });
}

/** Makes all requests use one connection, whatever the variables of Nomad and Steppe say. */
function withConnection(io: CliIo, connection: object): CliIo {
  const others = Object.entries(io.environment).filter(([name]) => !/^(?:NOMAD|STEPPE)_/.test(name));
  return { ...io, environment: { ...Object.fromEntries(others), STEPPE_CONNECTION: JSON.stringify(connection) } };
}
