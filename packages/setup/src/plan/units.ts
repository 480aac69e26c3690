import type { AgentRole } from '@steppe/certificates/internal';
import type { Exposure } from '@steppe/runtime/internal';
import type { Problem } from '../errors.js';

/** The first unit of each role runs the agent. */
export const UNITS = {
  server: ['steppe'],
  client: ['steppe-worker', 'steppe-tasks'],
} as const satisfies Record<AgentRole, readonly string[]>;

/** Where `steppe machine` keeps a directory for each version. It is below `/usr`, which sandboxes can see. */
export const PROGRAMS_DIR = '/usr/local/lib/steppe';

/** The first line of the units that these commands have installed. */
export const UNIT_MARK = '# Installed by `steppe init` or `steppe join`, which keep your changes.\n';

/**
 * The drop-in for the unit of a server with `close_ports`. The server runs as the user steppe, so it needs a
 * capability.
 */
export const CLOSED_PORTS_DROP_IN = `# Installed for close_ports = true. \`steppe start\` removes it when that is off.
[Service]
AmbientCapabilities=CAP_NET_ADMIN
`;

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

/** Node.js, the flags that a user may have given it, and the program. */
const COMMAND = /^(Exec(?:Start|Stop)=)(\/\S+\/node[\w.-]{0,16})((?: -\S+)*) (\/\S+\/main\.mjs(?: agent)?)(?= -)/gm;

/** The Node.js of a unit, unless the user has given it another kind of command. */
export const nodeOfUnit = (text: string): string | undefined => [...text.matchAll(COMMAND)][0]?.[2];

/** Gives a unit the agent's Node.js or program in place of an outdated one, and keeps all else. */
export const withPrograms = (
  text: string,
  [node = '', ...program]: readonly string[],
  isOutdated: (path: string, replacement: string) => boolean,
): string =>
  text.replaceAll(COMMAND, (...[, key = '', oldNode = '', flags = '', oldProgram = '']: string[]) => {
    const isProgramOutdated = isOutdated(oldProgram.replace(' agent', ''), program[0] ?? '');
    return `${key}${isOutdated(oldNode, node) ? node : oldNode}${flags} ${isProgramOutdated ? program.join(' ') : oldProgram}`;
  });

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
