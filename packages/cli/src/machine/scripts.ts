import { shellQuote } from '@steppe/runtime/internal';
import { PROGRAMS_DIR } from '@steppe/setup/internal';
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** The paths that the scripts expect as variables. */
export const PATHS = {
  PROGRAMS: PROGRAMS_DIR,
  COMMANDS: '/usr/local/bin',
  UNITS: '/etc/systemd/system',
  APT_LOCKS: '/var/lib/dpkg/lock-frontend /var/lib/dpkg/lock /var/lib/apt/lists/lock /var/cache/apt/archives/lock',
};

/** Reads a shell script. Line ends are normalized, because a checkout on Windows may have changed them. */
export function readScript(name: 'inspect' | 'install' | 'launcher' | 'loop' | 'session'): string {
  const here = dirname(fileURLToPath(import.meta.url));
  const bundled = join(here, 'machine-scripts');
  const directory = existsSync(bundled) ? bundled : join(here, '../../src/machine/scripts');
  return readFileSync(join(directory, `${name}.sh`), 'utf8').replaceAll('\r\n', '\n');
}

/** Builds the shell code that calls one function of a script. */
export function script(
  name: 'inspect' | 'install' | 'session',
  call: readonly (string | number)[],
  paths: typeof PATHS = PATHS,
): string {
  const variables = Object.entries(paths).map(([key, path]) => `${key}=${shellQuote(path)}`);
  return [...variables, `set -- ${call.map((word) => shellQuote(String(word))).join(' ')}`, readScript(name)].join(
    '\n',
  );
}
