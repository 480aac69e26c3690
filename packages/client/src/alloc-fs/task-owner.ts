import { basename, dirname } from 'node:path';
import { openBelow, using, type FileOwner } from './directory.js';
import { SECRETS_DIR } from './secrets-mounts.js';

/**
 * The owner for files that the agent creates for a task: the owner of its `secrets` directory. `undefined` if the files
 * stay the agent's.
 */
export function taskOwner(taskDir: string): FileOwner | undefined {
  if (process.getuid?.() !== 0) return undefined;
  const secrets = using(openBelow(dirname(taskDir), [basename(taskDir)]), (task) => task.lstat(SECRETS_DIR));
  return secrets === undefined || secrets.uid === 0 ? undefined : { uid: secrets.uid, gid: secrets.gid };
}
