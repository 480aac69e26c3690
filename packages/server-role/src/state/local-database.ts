import type { AgentConfig } from '@steppe/config';
import { expectsBootstrap, findBootstrapFiles } from '@steppe/region/internal';
import type { StateOptions } from '@steppe/state';
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

/**
 * The database of a region's only server, with the way back from its loss.
 * @param directory - the server's directory
 */
export function localDatabase({ dataDir, acl, tls }: AgentConfig, directory: string): StateOptions {
  const folder = join(directory, 'state');
  const files = findBootstrapFiles(dataDir || directory, tls);
  const recovery = (): string => {
    const snapshot = findNewestSnapshot(join(directory, 'backups'));
    const record = existsSync(files.recordFile) ? ` and ${files.recordFile}` : '';
    const steps = files.isFromInit
      ? `move ${folder} away, and repeat \`steppe init\` with its flags`
      : `stop whatever restarts the agent, move ${folder}${record} away, and start it${acl.enabled === true ? '. Run `steppe acl bootstrap` at once, and use its token until a restore' : ''}`;
    return [
      `Put a whole copy back, or restore a backup${files.isFromInit ? ': add `-restore=FILE -replace` to your `steppe init`' : ''}.`,
      `Otherwise, start empty: ${steps}.`,
      snapshot === undefined
        ? 'This server has no automatic snapshot.'
        : `Then restore the newest automatic snapshot: steppe operator snapshot restore ${snapshot}`,
    ].join('\n');
  };
  // Servers up to 0.4.0 have recorded no bootstrap, but LMDB's lock file shows that they had a database.
  const hadDatabase =
    acl.enabled === true && existsSync(join(folder, 'state.mdb-lock')) && !existsSync(files.digestFile);
  return { engine: 'lmdb', folder, mustExist: hadDatabase || expectsBootstrap(files), recovery };
}

function findNewestSnapshot(folder: string): string | undefined {
  const names = existsSync(folder) ? readdirSync(folder).filter((name) => name.endsWith('.snap')) : [];
  const newest = names.toSorted().at(-1);
  return newest && join(folder, newest);
}
