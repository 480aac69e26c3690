import type { AgentRole } from '@steppe/certificates/internal';
import type { Problem } from '../errors.js';

/** The first unit of each role runs the agent. */
export const UNITS = {
  server: ['steppe'],
  client: ['steppe-worker', 'steppe-tasks'],
} as const satisfies Record<AgentRole, readonly string[]>;

/** The first line of the units that these commands have installed. */
export const UNIT_MARK = '# Installed by `steppe init` or `steppe join`, which keep your changes.\n';

/** `ProtectHome` and `PrivateTmp` of the server's unit. */
const HIDDEN_FROM_SERVER = /^\/(?:home|root|run\/user|tmp|var\/tmp)\//;
/** Emptied at boot. */
const TEMPORARY = /^\/(?:run\/user|tmp)\//;

/** A shipped unit with the command line that starts an agent on this machine. */
export const unitText = (shipped: string, agent: readonly string[]): string =>
  UNIT_MARK + shipped.replaceAll(/^(Exec\w+=)\/usr\/local\/bin\/steppe(?: agent|-worker)/gm, `$1${agent.join(' ')}`);

/** @param isPublic - whether every user can read a file */
export function unusablePrograms(
  role: AgentRole,
  programs: readonly string[],
  isPublic: (path: string) => boolean,
): readonly Problem[] {
  const reasonOf = (path: string): string | undefined => {
    if (!/^[\w@+./-]+$/.test(path)) return 'its path has special characters';
    if (role === 'client') return TEMPORARY.test(path) ? 'it is in a temporary directory' : undefined;
    if (HIDDEN_FROM_SERVER.test(path)) return 'the unit hides home and temporary directories';
    return isPublic(path) ? undefined : 'the user steppe may not read it';
  };
  return programs.flatMap((path) => {
    const reason = reasonOf(path);
    const remedy = 'Install it for all users under /usr, /usr/local or /opt, or leave out -systemd.';
    return reason === undefined ? [] : [{ cause: `The systemd unit cannot run ${path}: ${reason}.`, remedy }];
  });
}
