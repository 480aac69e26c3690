import { resolve } from 'node:path';
import { isFile } from '../../host/file-checks.js';
import type { ProcessUser } from '../process-user.js';
import { networkLauncher, type ProcessNetwork } from '../resolver-file.js';
import { toolPath, userSwitch } from '../../host/system-tools.js';

interface EnteringCommand {
  readonly command: string;
  readonly folder: string;
  readonly user?: ProcessUser | undefined;
}

/**
 * Command prefix that enters the network namespace of a group. That requires root, so the user is switched afterwards.
 * @throws an `Error` with the reason why the command cannot be started
 */
export function enterNetwork({ command, folder, user }: EnteringCommand, network: ProcessNetwork): readonly string[] {
  // The supervisor does not check a command behind a launcher.
  if (!command.includes('/') || !isFile(resolve(folder, command))) throw new Error(`spawn ${command} ENOENT`);
  const become = user === undefined ? [] : [toolPath('chroot'), ...userSwitch(user)];
  return [...networkLauncher(network), ...become];
}
