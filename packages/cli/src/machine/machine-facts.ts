import { decodeJson } from '@steppe/domain/decoding/internal';
import { layoutOf, SETTINGS, type Layout } from '@steppe/setup/internal';
import * as v from 'valibot';
import type { CliIo } from '../shared/cli-io.js';
import type { RemoteShell } from './remote-shell.js';
import { script } from './scripts.js';

type Settings = v.InferOutput<typeof SETTINGS>;

export interface MachineFacts {
  /** Such as `Debian GNU/Linux 12 (bookworm)`. */
  readonly system: string;
  /** Of the release of Debian or Ubuntu, such as `jammy`. */
  readonly codename: string;
  readonly hostName: string;
  /** As `uname -sm` prints it. */
  readonly kernel: string;
  /** Empty with another C library. */
  readonly glibc: string;
  /** The names of the checks in the script that have failed. */
  readonly lacks: ReadonlySet<string>;
  /** The room for programs; `NaN` if unknown. */
  readonly freeBytes: number;
  /** How far its clock is ahead of this workstation's. */
  readonly aheadMs: number;
  /** The version of etcd that it has, and without any, the one that apt offers. Both may be empty. */
  readonly etcd: string;
  readonly offeredEtcd: string;
  readonly addresses: readonly { readonly device: string; readonly address: string }[];
  /** The TCP ports that programs hold on all addresses. */
  readonly usedPorts: readonly number[];
  /** Packages whose installation was interrupted. */
  readonly pendingPackages: readonly string[];
  /** The names of the directories of versions, and that of the one in use, which may be empty. */
  readonly versions: readonly string[];
  readonly current: string;
  /** The version of Node.js in the units; empty without any. */
  readonly node: string;
  readonly server: Settings | undefined;
  readonly client: Settings | undefined;
  /** Empty if absent. Unlike names and addresses, these do not repeat after a new installation. */
  readonly serverId: string;
  readonly nodeId: string;
  /** The CAs that its agents trust, in PEM. */
  readonly ca: string;
}

const FIRST_BOOT_SECONDS = 600;
const RECORD = v.object({ settings: SETTINGS });

/** Where `init` and `join` keep their files when root runs them. */
export function systemPath(role: Layout['role'], name: Exclude<keyof Layout, 'isSystem' | 'role'>): string {
  // The workstation may have Windows.
  return layoutOf(role, undefined, { uid: 0, environment: {} })[name].replaceAll('\\', '/');
}

/** Waits for cloud-init on a machine without agents. @returns the machine as it is then */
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
