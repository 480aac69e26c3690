import { decodeJson } from '@steppe/domain/decoding/internal';
import { layoutOf, SETTINGS, type Layout } from '@steppe/setup/internal';
import * as v from 'valibot';
import type { CliIo } from '../shared/cli-io.js';
import type { RemoteShell } from './remote-shell.js';
import { script } from './scripts.js';

type Settings = v.InferOutput<typeof SETTINGS>;

export interface MachineFacts {
  /** The name of the operating system, such as `Debian GNU/Linux 12 (bookworm)`. */
  readonly system: string;
  /** The codename of the Debian or Ubuntu release, such as `jammy`. */
  readonly codename: string;
  readonly hostName: string;
  /** The output of `uname -sm`. */
  readonly kernel: string;
  /** The version of glibc, or an empty string if the machine has another C library. */
  readonly glibc: string;
  /** The names of the requirements that `inspect.sh` has not found. */
  readonly lacks: ReadonlySet<string>;
  /** The free disk space for Steppe's programs, or `NaN` if it is unknown. */
  readonly freeBytes: number;
  /** How far the machine's clock is ahead of this workstation's. */
  readonly aheadMs: number;
  /** The installed version of etcd, and the version that apt offers if none is installed. Both may be empty. */
  readonly etcd: string;
  readonly offeredEtcd: string;
  readonly addresses: readonly { readonly device: string; readonly address: string }[];
  /** The TCP ports on which a program listens on all addresses. */
  readonly usedPorts: readonly number[];
  /** Packages whose installation was interrupted. */
  readonly pendingPackages: readonly string[];
  /** The directories of the installed versions, and the active one, which may be empty. */
  readonly versions: readonly string[];
  readonly current: string;
  /** The version of Node.js that the systemd units use, or an empty string if there are no units. */
  readonly node: string;
  readonly server: Settings | undefined;
  readonly client: Settings | undefined;
  /** The IDs of the agents, or empty strings. Unlike names and addresses, they change with a new installation. */
  readonly serverId: string;
  readonly nodeId: string;
  /** The CAs that the machine's agents trust, in PEM. */
  readonly ca: string;
}

const FIRST_BOOT_SECONDS = 600;
const RECORD = v.object({ settings: SETTINGS });

/** Returns a path at which `init` and `join` keep their files when root runs them. */
export function systemPath(role: Layout['role'], name: Exclude<keyof Layout, 'isSystem' | 'role'>): string {
  // On a Windows workstation, the path would have backslashes.
  return layoutOf(role, undefined, { uid: 0, environment: {} })[name].replaceAll('\\', '/');
}

/**
 * Waits for cloud-init on a machine without agents.
 * @returns the machine, with its facts read again
 */
export async function afterFirstBoot<T extends { readonly shell: RemoteShell; readonly facts: MachineFacts }>(
  machine: T,
  io: Pick<CliIo, 'writeOut'>,
): Promise<T> {
  const { shell, facts } = machine;
  if ((facts.server ?? facts.client) !== undefined) return machine;
  const onLine = (line: string): void => io.writeOut(`${line}\n`);
  await shell.run('wait for cloud-init', script('inspect', ['await_first_boot', FIRST_BOOT_SECONDS]), { onLine });
  return { ...machine, facts: await readFacts(shell) };
}

export async function readFacts(shell: RemoteShell): Promise<MachineFacts> {
  const paths = (['server', 'client'] as const).flatMap((role) =>
    (['record', 'trustedCas', 'dataDir'] as const).map((name) => systemPath(role, name)),
  );
  const call = ['print_facts', ...paths];
  const lines = (await shell.run('look at the system', script('inspect', call)))
    .split('\n')
    .map((line) => line.split(' '));
  const text = (name: string): string =>
    Buffer.from(lines.find(([key]) => key === name)?.[1] ?? '', 'base64')
      .toString()
      .trim();
  const words = (name: string): readonly string[] => text(name).match(/\S+/g) ?? [];
  const settings = (role: string): Settings | undefined =>
    text(role) === ''
      ? undefined
      : decodeJson(RECORD, text(role), { subject: `setup.json of the ${role} on ${shell.destination}` }).settings;
  return {
    system: text('system') || text('kernel'),
    codename: text('codename'),
    hostName: text('hostName'),
    kernel: text('kernel'),
    glibc: text('glibc'),
    lacks: new Set(words('lacks')),
    freeBytes: Number.parseInt(text('freeKib'), 10) * 1_024,
    aheadMs: Number.parseInt(text('time'), 10) * 1_000 - Date.now(),
    etcd: text('etcd'),
    offeredEtcd: text('offeredEtcd'),
    addresses: Array.from(
      text('addresses').matchAll(/^\d+: (\S+) +inet6? ([\da-f.:]+)/gm),
      ([, device = '', address = '']) => ({ device, address }),
    ),
    usedPorts: Array.from(text('listeners').matchAll(/ (?:0\.0\.0\.0|\*):(\d+) /g), ([, port]) => Number(port)),
    pendingPackages: words('pending'),
    versions: words('versions'),
    current: text('current'),
    node: text('node'),
    server: settings('server'),
    client: settings('client'),
    serverId: text('serverId'),
    nodeId: text('nodeId'),
    ca: text('ca'),
  };
}
