import { findRemoteMount, runProgramSync } from '@steppe/runtime/internal';
import { isAbsolute, join } from 'node:path';
import { isFile } from './file-checks.js';

/** Features of the installed system tools. */
export interface SystemTools {
  /**
   * Whether `env` expands variables from its own environment (`-S 'NAME=${OTHER}'`), as in GNU and BSD but not in
   * BusyBox.
   */
  readonly hasEnvTemplates: boolean;
  /** Whether `chroot` can start a command as another user with all groups, as in GNU. */
  readonly hasUserSwitch: boolean;
}

/** The system's own directories for programs. */
export const SYSTEM_PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

/** The agent's search path, without relative entries, which could mean the directory of a task. */
export const AGENT_PATH = [...(process.env['PATH'] ?? '').split(':').filter(isAbsolute), SYSTEM_PATH].join(':');

const isRemote = (directory: string): number => Number(findRemoteMount(directory) !== undefined);

/** Moves the remote directories of a search path to its end, because a search in one that hangs blocks the agent. */
export const withLocalFirst = (searchPath: string): string =>
  searchPath
    .split(':')
    .toSorted((a, b) => isRemote(a) - isRemote(b))
    .join(':');

/** Search path for the agent's tools. */
export const TOOL_PATH = withLocalFirst(AGENT_PATH);

/** @throws an `Error` if the node does not have the program */
export function toolPath(name: string, searchPath = TOOL_PATH): string {
  const path = searchPath
    .split(':')
    .map((directory) => join(directory, name))
    .find(isFile);
  if (path === undefined) throw new Error(`this node has no program "${name}"`);
  return path;
}

/** Detects the features by running the tools. */
export function findSystemTools(): SystemTools {
  const run = (command: string, args: readonly string[]): string => {
    try {
      return runProgramSync(command, args, { env: { PATH: TOOL_PATH, A: 'echo', B: 'x  y' } });
    } catch {
      return '';
    }
  };
  return {
    hasEnvTemplates: run('env', ['-i', '-S', 'C=${B} "${A}" "${B}"']) === 'x  y\n',
    hasUserSwitch:
      process.getuid?.() === 0 &&
      run('chroot', [...userSwitch({ uid: 0, gid: 0, groups: [0] }), 'echo', 'x']) === 'x\n',
  };
}

/** Arguments that make `chroot` change only the user. */
export const userSwitch = ({ uid, gid, groups }: { uid: number; gid: number; groups: readonly number[] }) => [
  `--userspec=${uid}:${gid}`,
  `--groups=${groups.join(',')}`,
  '--skip-chdir',
  '/',
];
