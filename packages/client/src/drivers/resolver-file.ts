import { join } from 'node:path';
import { Directory, hasCode, using } from '../alloc-fs/directory.js';
import { recordsDirectory } from '../alloc-fs/records.js';
import { replaceFile } from '../alloc-fs/regular-file.js';
import { toolPath } from '../host/system-tools.js';
import type { DnsSettings, GroupNetwork } from './alloc-context.js';
import { resolverText } from './resolver-settings.js';
import type { TaskStart } from './task-driver.js';

/**
 * Directories in which resolvers replace the file that `/etc/resolv.conf` links to. That would detach a mount on the
 * file, so the whole directory is covered first.
 */
export const RESOLVER_DIRS: readonly string[] = ['/run/resolvconf', '/run/systemd/resolve'];

/** The network of a task that shares the node's files. */
export interface ProcessNetwork extends GroupNetwork {
  /** A file that the task sees as `/etc/resolv.conf`. */
  readonly resolverFile?: string;
}

/** Writes name servers to a file that only the agent can change. @returns its path */
export async function writeResolverFile(taskDir: string, dns: DnsSettings): Promise<string> {
  const path = recordsDirectory(taskDir);
  await using(Directory.open(path, { createWithMode: 0o700 }), (records) =>
    replaceFile(records, 'resolv.conf', Buffer.from(resolverText(dns)), { mode: 0o644 }),
  );
  return join(path, 'resolv.conf');
}

export function hasResolverFile(taskDir: string): boolean {
  try {
    return using(Directory.open(recordsDirectory(taskDir)), (records) => records.lstat('resolv.conf') !== undefined);
  } catch (error) {
    if (hasCode(error, 'ENOENT')) return false;
    throw error;
  }
}

/** `undefined` for the node's network. */
export async function prepareProcessNetwork({
  surroundings,
  taskFolder,
}: TaskStart): Promise<ProcessNetwork | undefined> {
  const { network, fallbackDns } = surroundings ?? {};
  if (network === undefined || fallbackDns === undefined) return network;
  return { ...network, resolverFile: await writeResolverFile(taskFolder, fallbackDns) };
}

/** Command prefix that enters the network. Only a task that needs another `resolv.conf` gets a mount namespace. */
export function networkLauncher({ namespace, resolverFile }: ProcessNetwork): readonly string[] {
  const enter = [toolPath('nsenter'), `--net=${namespace}`, '--'];
  if (resolverFile === undefined) return enter;
  const mounts = [toolPath('unshare'), '--mount', '--propagation', 'slave', '--'];
  const tools = ['mount', 'readlink'].map((name) => toolPath(name));
  return [...enter, ...mounts, '/bin/sh', '-c', MOUNT_RESOLVER, 'steppe-dns', ...tools, resolverFile];
}

/**
 * Commands that cover one of {@link RESOLVER_DIRS} with a tmpfs. Its `resolv.conf` is copied, because jobs read the
 * upstream servers of systemd-resolved there. They use only built-ins, since `PATH` may be the task's.
 * @param words - shell words: the program `mount`, the directory on the node, and where the task sees it
 */
export const coverResolverDir = ({
  mount,
  source,
  target,
}: Readonly<Record<'mount' | 'source' | 'target', string>>): string => `(
  umask 022
  if [ -f ${source}/resolv.conf ]; then exec <${source}/resolv.conf; else exec </dev/null; fi
  ${mount} -n -t tmpfs -o mode=0755,nodev,size=64k tmpfs ${target} || exit
  while IFS= read -r line; do printf '%s\\n' "$line"; done >${target}/resolv.conf
)`;

const LINKED_DIR = '"${steppe_file%/*}"';

/** A task runs without the file if the node has none to mount it on. */
const MOUNT_RESOLVER = `
steppe_file=$("$2" -f /etc/resolv.conf)
case ${LINKED_DIR} in ${RESOLVER_DIRS.join('|')})
  ${coverResolverDir({ mount: '"$1"', source: LINKED_DIR, target: LINKED_DIR })} && : >>"$steppe_file" ;;
esac
"$1" -n --bind -o ro "$3" "$steppe_file"
shift 3
exec "$@"`;
