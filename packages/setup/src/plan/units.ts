import type { AgentRole } from '@steppe/certificates/internal';
import type { Exposure } from '@steppe/runtime/internal';
import type { Problem } from '../errors.js';

/** The first unit of each role runs the agent. */
export const UNITS = {
  server: ['steppe'],
  client: ['steppe-worker', 'steppe-tasks'],
} as const satisfies Record<AgentRole, readonly string[]>;

/** The first line of the units that these commands have installed. */
export const UNIT_MARK = '# Installed by `steppe init` or `steppe join`, which keep your changes.\n';

/** The server's unit hides these with `ProtectHome` and `PrivateTmp`, and they may be empty or not mounted at boot. */
const HOME_OR_TEMPORARY = /^\/(?:home|root|run\/user|tmp|var\/tmp)\//;
const INSTALL_REMEDY = 'Install it for all users under /usr, /usr/local or /opt, or leave out -systemd.';

interface ProgramAccess {
  /** Whether every user can read a file. */
  readonly isPublic: (path: string) => boolean;
  readonly exposureOf: (path: string) => Exposure | undefined;
}

/** A shipped unit with the command line that starts an agent on this machine. */
export const unitText = (shipped: string, agent: readonly string[]): string =>
  UNIT_MARK + shipped.replaceAll(/^(Exec\w+=)\/usr\/local\/bin\/steppe(?: agent|-worker)/gm, `$1${agent.join(' ')}`);

/** Whoever can replace a program gets root from a client's unit, and the key of the CA from a server's. */
export function unusablePrograms(
  role: AgentRole,
  programs: readonly string[],
  { isPublic, exposureOf }: ProgramAccess,
): readonly Problem[] {
  return programs.flatMap((program) => {
    const problem = (reason: string, remedy = INSTALL_REMEDY): readonly Problem[] => [
      { cause: `The systemd unit cannot run ${program}: ${reason}.`, remedy },
    ];
    if (!/^[\w@+./-]+$/.test(program)) return problem('its path has special characters');
    if (HOME_OR_TEMPORARY.test(program)) return problem('it is in a home or temporary directory');
    const exposure = exposureOf(program);
    if (exposure !== undefined) {
      const { path, owner } = exposure;
      return problem(
        owner === undefined ? `users other than root can write to ${path}` : `another user (${owner}) owns ${path}`,
        'Install it as root, so that only root owns and can write to its files and the directories above them. Or leave out -systemd.',
      );
    }
    return role === 'client' || isPublic(program) ? [] : problem('the user steppe may not read it');
  });
}
