import { shellQuote, titledShellPrefix } from '@steppe/runtime/internal';
import { constants } from 'node:os';
import type { ProcessUser } from '../process-user.js';
import { SYSTEM_PATH, toolPath } from '../../host/system-tools.js';
import { hasCapability } from './capabilities.js';
import type { NamespaceMode } from './exec-options.js';

export interface Isolation {
  /** The title of the waiting shell in process lists. */
  readonly title: string;
  /** Builds the root directory of the task, see {@link rootDirScript}. */
  readonly rootScript: string;
  readonly pidMode: NamespaceMode;
  readonly ipcMode: NamespaceMode;
  /** Path of the network namespace of the group; `undefined` for the node's. */
  readonly network: string | undefined;
}

/** The privileges of a task, and the working directory of its commands. */
export interface Confinement {
  /** Default: root. */
  readonly user: ProcessUser | undefined;
  /** See {@link capabilitiesOf}. */
  readonly capabilities: readonly string[];
  readonly workDirectory: string;
  /** Path of `setpriv` in the task's root; `undefined` if it has none. */
  readonly innerSetpriv: string | undefined;
}

/** Programs that isolation needs, with their packages. */
const ISOLATION_TOOLS = {
  unshare: 'util-linux',
  setpriv: 'util-linux',
  nsenter: 'util-linux',
  mount: 'mount or util-linux',
  umount: 'mount or util-linux',
  pivot_root: 'util-linux-extra or util-linux',
};

/** Shell commands that fail with the name of the package if one of those programs is missing. */
export const REQUIRE_TOOLS: string = Object.entries(ISOLATION_TOOLS)
  .map(
    ([tool, from]) =>
      `command -v ${tool} >/dev/null || { echo 'there is no program ${tool}: install the package ${from}' >&2; exit 1; }`,
  )
  .join('\n');

const CATCHABLE = Object.entries(constants.signals)
  .filter(([name]) => !/^SIG(KILL|STOP|CONT|CHLD)$/.test(name))
  .map(([, number]) => number);
/** Unlike ignored signals, trapped ones have their default action again in a child. */
const SURVIVE_SIGNALS = `trap : ${[...new Set(CATCHABLE)].join(' ')}`;

/**
 * A shell reaps all children while it waits for one. It forwards no signals, because the agent sends them to the task.
 * Its stderr is read-only: "Terminated" stays out of the log, and programs can still open `/proc/1/fd/2`.
 */
const INIT = `${SURVIVE_SIGNALS}
exec 9>&2 2>&-
command exec 2</proc/self/fd/9
(exec "$@" 2>&9 9>&-)
exit $?`;

/**
 * Command prefix that creates the namespaces of a task. It involves two shells: the first waits outside the PID
 * namespace and survives signals to the process group; its subshell is PID 1 inside, and execs the command.
 */
export function createNamespaces({ title, rootScript, pidMode, ipcMode, network }: Isolation): readonly string[] {
  const waiting = `${SURVIVE_SIGNALS}; build=$1; shift; (eval "$build"); exit $?`;
  return [
    ...(network === undefined ? [] : ['nsenter', `--net=${network}`, '--']),
    'unshare',
    '--mount',
    '--propagation',
    'slave',
    ...(pidMode === 'host' ? [] : ['--pid']),
    ...(ipcMode === 'host' ? [] : ['--ipc']),
    '--',
    ...titledShellPrefix({ title, script: waiting }),
    // Without handlers, PID 1 would miss a stop while it builds the root.
    `trap 'exit 130' INT; trap 'exit 143' TERM\n${rootScript}\nexec "$@"`,
  ];
}

/**
 * Command prefix that enters the namespaces of a running task. They are taken from the waiting shell, because the task
 * can move itself into namespaces that it controls.
 */
export function enterNamespaces(
  waitingShell: number,
  {
    title,
    hasTerminal,
    user,
  }: Pick<Isolation, 'title'> & Pick<Confinement, 'user'> & { readonly hasTerminal: boolean },
): readonly string[] {
  // Programs open their terminal again as `/dev/stderr`.
  const giveTerminal = `chown ${shellQuote(`+${user?.uid ?? 0}`)} /proc/self/fd/0; exec "$@"`;
  return [
    ...(hasTerminal ? ['/bin/sh', '-c', giveTerminal, 'steppe-command'] : []),
    // `nsenter` waits for the command. The shell behind it comes from the read-only root with the node's programs.
    ...titledShellPrefix({ title, script: 'exec "$@"' }, [...nsenter(waitingShell), '--']),
    // Job control needs a session inside the namespace.
    ...(hasTerminal ? ['setsid', '--ctty', '--wait'] : []),
  ];
}

/** Command prefix that enters the namespaces and the root of a process. */
export const nsenter = (pid: number): readonly string[] => [
  'nsenter',
  `--target=${pid}`,
  '--mount',
  `--pid=/proc/${pid}/ns/pid_for_children`,
  '--ipc',
  '--net',
  '--root',
  `--wd=/proc/${pid}/root`,
];

/**
 * The command prefixes before and after `env` applies the task's environment. A root from `chroot_env` need not contain
 * `env` or a shell, so it is entered afterwards, as the task's user.
 * @param options - `initTitle`: starts an init with this title, which stays PID 1 and runs the command as its child
 */
export function confine(
  confinement: Confinement,
  { hasChrootEnv, initTitle }: { readonly hasChrootEnv: boolean; readonly initTitle?: string | undefined },
): { readonly launcher: readonly string[]; readonly prefix: readonly string[] } {
  const [drop, enter] = [dropPrivileges(confinement), enterRoot(confinement)];
  const init = initTitle === undefined ? [] : titledShellPrefix({ title: initTitle, script: INIT });
  if (!hasChrootEnv) return { launcher: [...drop, ...enter, ...init], prefix: [] };
  if (initTitle === undefined) return { launcher: drop, prefix: enter };
  // This init stays in the root with the node's programs. The kernel closes `/proc/1/root` to a task that lacks one of
  // the init's capabilities, so the init gets an additional, harmless one.
  const guarded = dropPrivileges({ ...confinement, capabilities: [...confinement.capabilities, 'setpcap', 'lease'] });
  return {
    launcher: [...guarded, ...init, 'setpriv', ...exactly(entryCapabilities(confinement)), '--'],
    prefix: enter,
  };
}

/** `setpriv` with the task's user and capabilities, and with those that {@link enterRoot} needs. */
function dropPrivileges(confinement: Confinement): readonly string[] {
  const { user, capabilities } = confinement;
  const ids =
    user === undefined ? [] : [`--reuid=${user.uid}`, `--regid=${user.gid}`, `--groups=${user.groups.join(',')}`];
  // A task can change its root, and a setuid program would trust what it finds there.
  const mayBecomeRoot = user === undefined || user.uid === 0 || hasCapability(capabilities, 'setuid');
  const needed = entryCapabilities(confinement);
  return ['setpriv', ...ids, ...(mayBecomeRoot ? [] : ['--no-new-privs']), ...exactly(needed), '--'];
}

/**
 * Command prefix that enters the task's root. It runs as the task's user, so it is safe that the job controls its last
 * program.
 */
function enterRoot(confinement: Confinement): readonly string[] {
  const { workDirectory, capabilities, innerSetpriv = '' } = confinement;
  return [
    toolPath('unshare', SYSTEM_PATH),
    '--root=/..',
    `--wd=${workDirectory}`,
    '--',
    ...(dropsChrootInside(confinement) ? [innerSetpriv, ...exactly(capabilities), '--'] : []),
  ];
}

const entryCapabilities = (confinement: Confinement): readonly string[] => [
  ...confinement.capabilities,
  'sys_chroot',
  ...(dropsChrootInside(confinement) ? ['setpcap'] : []),
];

const dropsChrootInside = ({ capabilities, innerSetpriv }: Confinement): boolean =>
  innerSetpriv !== undefined && !hasCapability(capabilities, 'sys_chroot');

/** Arguments of `setpriv` for exactly these capabilities, which a non-root user keeps as ambient ones. */
function exactly(capabilities: readonly string[]): readonly string[] {
  const list = ['-all', ...new Set(capabilities.map((name) => `+${name}`))].join(',');
  return ['bounding-set', 'inh-caps', 'ambient-caps'].map((set) => `--${set}=${list}`);
}
