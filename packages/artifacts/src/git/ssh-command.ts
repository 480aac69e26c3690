import { shellQuote } from '@steppe/runtime/internal';
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { promisify } from 'node:util';

/** Nobody can answer a prompt, and ssh exits if it cannot create the socket of a shared connection. */
const DEFAULT_COMMAND = 'ssh -o BatchMode=yes -o ControlPath=none';

/**
 * The command with which git runs ssh: the node's own, if it has one, with the job's key.
 * @param key - a private key in base64
 * @returns `undefined` if git should use the node's `GIT_SSH`
 */
export async function createSshCommand(
  key: string | undefined,
  { directory, keyFile }: { readonly directory: string; readonly keyFile: string },
): Promise<string | undefined> {
  const own = process.env['GIT_SSH_COMMAND'] || (await readConfiguredCommand(directory));
  if (!key) return own || (process.env['GIT_SSH'] ? undefined : DEFAULT_COMMAND);
  const text = Buffer.from(key, 'base64').toString('latin1');
  if (!text.includes('PRIVATE KEY')) throw new Error('sshkey is not a private key in base64');
  // ssh rejects a key without its last line break, which variables often lose.
  writeFileSync(keyFile, `${text.trimEnd()}\n`, { mode: 0o600, flag: 'wx' });
  return `${own || DEFAULT_COMMAND} -i ${shellQuote(keyFile)}`;
}

/** Empty if there is none. With `GIT_DIR`, git does not search the parent directories for a repository. */
const readConfiguredCommand = (directory: string): Promise<string> =>
  promisify(execFile)('git', ['config', '--get', 'core.sshCommand'], {
    env: { ...process.env, GIT_DIR: directory },
  }).then(
    ({ stdout }) => stdout.trim(),
    () => '',
  );
