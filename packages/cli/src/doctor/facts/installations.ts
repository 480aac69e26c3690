import type { AgentConfig, LoadedConfig } from '@steppe/config';
import { diskFiles, loadAgentConfig, machineInterfaces } from '@steppe/config';
import { errorMessage } from '@steppe/values';
import { statSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { isAbsolute, join } from 'node:path';
import type { CliIo } from '../../shared/cli-io.js';
import type { Fact } from './fact.js';

/** The configuration of one agent on this machine. */
export interface Installation {
  readonly paths: readonly string[];
  readonly loaded: Fact<LoadedConfig>;
  /** Whether it was not loaded only because this user may not read it. */
  readonly isForbidden: boolean;
}

const SYSTEM_DIRECTORY = '/etc/steppe';
const FILE_NAMES = ['server.hcl', 'worker.hcl'];

/** @param given - paths that together configure one agent; without any, each file in a default place is one */
export function findInstallations(
  given: readonly string[],
  environment: CliIo['environment'],
): readonly Installation[] {
  if (given.length > 0) return [load(given, environment)];
  const { XDG_CONFIG_HOME = '', HOME = '' } = environment;
  const base = isAbsolute(XDG_CONFIG_HOME) ? XDG_CONFIG_HOME : join(HOME, '.config');
  const directories = [SYSTEM_DIRECTORY, ...(isAbsolute(base) ? [join(base, 'steppe')] : [])];
  return directories.flatMap((directory) => {
    const files = FILE_NAMES.map((name) => join(directory, name));
    const presence = files.map(presenceOf);
    // Nothing shows which of the files a closed directory has.
    if (presence.includes('forbidden')) {
      return { paths: [directory], loaded: { missing: `${directory}: permission denied` }, isForbidden: true };
    }
    return files.filter((_, i) => presence[i] === 'present').map((file) => load([file], environment));
  });
}

/** Such as `server` in `server.global.nomad`. */
export const roleOf = ({ server }: AgentConfig): 'server' | 'client' => (server.enabled ? 'server' : 'client');

/** Whether an error, or one of its causes, is a lack of permission. */
export const isForbidden = (error: unknown): boolean =>
  error instanceof Error && ((error as NodeJS.ErrnoException).code === 'EACCES' || isForbidden(error.cause));

function presenceOf(path: string): 'present' | 'absent' | 'forbidden' {
  try {
    statSync(path);
    return 'present';
  } catch (error) {
    return isForbidden(error) ? 'forbidden' : 'absent';
  }
}

function load(paths: readonly string[], environment: CliIo['environment']): Installation {
  try {
    const deps = { files: diskFiles, interfaces: machineInterfaces, cpuCount: availableParallelism() };
    return {
      paths,
      loaded: { value: loadAgentConfig({ flags: { config: paths }, environment }, deps) },
      isForbidden: false,
    };
  } catch (error) {
    return { paths, loaded: { missing: errorMessage(error) }, isForbidden: isForbidden(error) };
  }
}
