import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** What a server knows about the bootstrap of ACLs without its state. The files outlast the directory `server`. */
export interface BootstrapFiles {
  /** Exists while `steppe init` is bootstrapping. */
  readonly digestFile: string;
  /** Exists once the region has been bootstrapped. */
  readonly recordFile: string;
  /** Whether `steppe init` of any release has bootstrapped it, as the management token among the server's keys shows. */
  readonly isFromInit: boolean;
}

export function findBootstrapFiles(
  dataDir: string,
  tls: { readonly certFile: string; readonly keyFile: string },
): BootstrapFiles {
  const [setup = '', token = ''] = ['setup.json', 'management.token'].map((name) => join(dirname(tls.keyFile), name));
  const isFromInit = dirname(tls.certFile) === dataDir && existsSync(setup) && existsSync(token);
  return {
    digestFile: join(dataDir, 'acl-bootstrap-digest'),
    recordFile: join(dataDir, 'acl-bootstrapped'),
    isFromInit,
  };
}

/** Whether a state without a bootstrap has lost it. */
export const expectsBootstrap = ({
  digestFile = '',
  recordFile = '',
  isFromInit = false,
}: { readonly [Key in keyof BootstrapFiles]?: BootstrapFiles[Key] | undefined }): boolean =>
  (isFromInit || existsSync(recordFile)) && !existsSync(digestFile);

export const lostStateText = (isFromInit = false): string =>
  `this region has lost the state in which its ACLs were bootstrapped. Restore a backup, or begin anew: ${
    isFromInit
      ? 'repeat `steppe init` with its flags'
      : 'delete the file acl-bootstrapped in the data_dir of each server, and at once run `steppe acl bootstrap`'
  }`;
