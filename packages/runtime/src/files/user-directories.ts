import { isAbsolute, join } from 'node:path';

export type Environment = Readonly<Record<string, string | undefined>>;

const DEFAULTS = { XDG_CACHE_HOME: '.cache', XDG_CONFIG_HOME: '.config', XDG_DATA_HOME: '.local/share' };

/** Steppe's part of one of the user's XDG directories; `undefined` if the environment names no home. */
export function userDirectory(variable: keyof typeof DEFAULTS, environment: Environment): string | undefined {
  const { [variable]: base = '', HOME: home = '' } = environment;
  if (isAbsolute(base)) return join(base, 'steppe');
  return isAbsolute(home) ? join(home, DEFAULTS[variable], 'steppe') : undefined;
}
