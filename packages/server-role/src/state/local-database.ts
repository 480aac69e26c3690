import type { AgentConfig } from '@steppe/config';
import { bootstrapFilesIn } from '@steppe/region/internal';
import type { StateOptions } from '@steppe/state';
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

/** The database of a region's only server, with the way back from its loss. @param directory - that of the server */
export function localDatabase({ dataDir, acl }: AgentConfig, directory: string): StateOptions {
  const folder = join(directory, 'state');
  const { digestFile, recordFile } = bootstrapFilesIn(dataDir || directory);
  const recovery = (): string => {
    const snapshot = findNewestSnapshot(join(directory, 'backups'));
    const files = [folder, recordFile].filter((path) => existsSync(path));
    const byHand = `start the agent${acl.enabled ? ' and at once run `steppe acl bootstrap`' : ''}`;
    return [
      'Put a whole copy back, or restore a backup with `steppe init -restore=FILE -replace`.',
      `Otherwise, start empty: move ${files.join(' and ')} away, and repeat \`steppe init\`; on a server that was set up by hand, ${byHand}.`,
      snapshot === undefined
        ? 'This server has no automatic snapshot.'
        : `Then restore the newest automatic snapshot: steppe operator snapshot restore ${snapshot}`,
    ].join('\n');
  };
  // With the digest, `steppe init` is founding the region again.
  return { engine: 'lmdb', folder, mustExist: existsSync(recordFile) && !existsSync(digestFile), recovery };
}

function findNewestSnapshot(folder: string): string | undefined {
  const names = existsSync(folder) ? readdirSync(folder).filter((name) => name.endsWith('.snap')) : [];
  const newest = names.toSorted().at(-1);
  return newest && join(folder, newest);
}
