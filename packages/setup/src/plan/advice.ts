import { shellWord } from '@steppe/command-line';
import type { SetupHost } from '../machine/setup-host.js';
import type { Layout } from './layout.js';

/** How the user runs commands for an agent. */
export interface Invocation {
  readonly program: string;
  /** The `-dir` that `init` or `join` was given, if any. */
  readonly dir: string | undefined;
  /** Whether the command runs on behalf of `steppe machine`, whose user has no join token. */
  readonly isRemote?: boolean;
}

export const invocationOf = ({ configDir, dataDir }: Layout, host: SetupHost): Invocation => ({
  program: host.findEtcd === undefined ? 'steppe-worker' : 'steppe',
  dir: dataDir.endsWith('-data') ? configDir : undefined,
  isRemote: isRemote(host),
});

export const commandLine = ({ program, dir }: Invocation, command: string): string =>
  `${program} ${command}${dir === undefined ? '' : ` -dir=${shellWord(dir)}`}`;

const joinLine = (invocation: Invocation, flags = ''): string =>
  invocation.isRemote === true
    ? `steppe machine add${flags} USER@HOST`
    : `${commandLine(invocation, `join${flags}`)} ADDRESS TOKEN`;

/** It has -force because a stopped agent cannot confirm the eviction. */
export const evictionRemedy = (invocation: Invocation): string =>
  `Copy the data that you need from its volumes. Then run \`${commandLine(invocation, 'leave -role=client -force -delete-data')}\`${invocation.isRemote === true ? ' on the machine' : ''}, and \`${joinLine(invocation)}\`${invocation.isRemote === true ? ' here' : ' with a new token'}.`;

export const copyRemedy = (invocation: Invocation): string =>
  `If this machine is a copy, run \`${joinLine(invocation, ' -new-machine')}\`, with -name if it has kept the host name.\nTo use it instead of the other one, turn that off, and run \`${commandLine(invocation, 'start')}\`. It lacks what that one has written since the copy, and allocations may be replaced.`;

/** Whether `steppe machine` runs the command. Its user sits at a workstation, and needs no tokens in the output. */
export const isRemote = ({ environment }: SetupHost): boolean => environment['STEPPE_OVER_SSH'] === '1';
