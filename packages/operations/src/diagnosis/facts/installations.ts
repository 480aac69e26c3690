import { diskFiles, loadAgentConfig, machineInterfaces, type AgentConfig, type LoadedConfig } from '@steppe/config';
import type { Environment } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { existsSync, statSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { basename, dirname, isAbsolute, join } from 'node:path';
import type { Fact } from './fact.js';

/** The configuration of one agent on this machine. */
export interface Installation {
  readonly paths: readonly string[];
  readonly loaded: Fact<LoadedConfig>;
  /** Whether it was not loaded only because this user may not read it. */
  readonly isForbidden: boolean;
}

export const SYSTEM_DIRECTORY = '/etc/steppe';
const FILE_NAMES = ['server.hcl', 'worker.hcl'];

/**
 * Loads the given paths as one configuration, except that each file of `init` and `join` is its own. Without paths, it
 * looks for those files.
 */
export function findInstallations(given: readonly string[], environment: Environment): readonly Installation[] {
  const files = given.flatMap((path) =>
    isSetUp(path) ? FILE_NAMES.map((name) => join(path, name)).filter(existsSync) : path,
  );
  if (files.length > 0 && files.every(isFromSetup)) {
    return files.map((file) => load([file], environment));
  }
  if (given.length > 0) return [load(given, environment)];
  const { XDG_CONFIG_HOME = '', HOME = '' } = environment;
  const base = isAbsolute(XDG_CONFIG_HOME) ? XDG_CONFIG_HOME : join(HOME, '.config');
  const directories = [SYSTEM_DIRECTORY, ...(isAbsolute(base) ? [join(base, 'steppe')] : [])];
  return directories.flatMap((directory) => {
    const candidates = FILE_NAMES.map((name) => join(directory, name));
    const presence = candidates.map(checkPresence);
    // Nothing shows which of the files a closed directory has.
    if (presence.includes('forbidden')) {
      return { paths: [directory], loaded: { missing: `${directory}: permission denied` }, isForbidden: true };
    }
    return candidates.filter((_, i) => presence[i] === 'present').map((file) => load([file], environment));
  });
}

/** `init` and `join` put `server-keys` beside `server.hcl`, and each of their files is a whole agent. */
const hasKeys = (directory: string, name: string): boolean =>
  FILE_NAMES.includes(name) && existsSync(join(directory, name.replace('.hcl', '-keys')));
export const isFromSetup = (file: string): boolean => hasKeys(dirname(file), basename(file));
const isSetUp = (directory: string): boolean => FILE_NAMES.some((name) => hasKeys(directory, name));

/** Returns the role as it appears in the names of certificates, such as `server.global.nomad`. */
export const roleOf = ({ server }: AgentConfig): 'server' | 'client' => (server.enabled ? 'server' : 'client');

/** Whether an error, or one of its causes, is a lack of permission. */
export const isForbidden = (error: unknown): boolean =>
  error instanceof Error && ((error as NodeJS.ErrnoException).code === 'EACCES' || isForbidden(error.cause));

function checkPresence(path: string): 'present' | 'absent' | 'forbidden' {
  try {
    statSync(path);
    return 'present';
  } catch (error) {
    return isForbidden(error) ? 'forbidden' : 'absent';
  }
}

function load(paths: readonly string[], environment: Environment): Installation {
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
