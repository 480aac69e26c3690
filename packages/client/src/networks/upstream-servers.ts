import type { NameLister, TextReader } from '../host/text-reader.js';
import { isReachable, readResolvConf } from './resolv-conf.js';

/** Where systemd-resolved, NetworkManager and resolvconf (for dnsmasq) list the servers behind a local resolver. */
const RESOLVED = '/run/systemd/resolve/resolv.conf';
const MANAGED_FILES = ['/run/NetworkManager/no-stub-resolv.conf', '/run/dnsmasq/resolv.conf'];
const DNSMASQ_FILE = '/etc/dnsmasq.conf';
const DNSMASQ_DIRECTORY = '/etc/dnsmasq.d';
const RESOLVED_STUB = /^127\.0\.0\.5[34]$/;

export interface NodeFiles {
  readonly read: TextReader;
  readonly list?: NameLister | undefined;
}

/**
 * The servers that the node's local resolver asks, as far as groups can reach them.
 * @param local - the servers in the node's `resolv.conf`
 */
export async function findUpstreamServers(local: readonly string[], files: NodeFiles): Promise<readonly string[]> {
  const inFile = (path: string) => async () => (await readResolvConf(path, files.read)).servers;
  const others = [() => readDnsmasqServers(files), ...MANAGED_FILES.map(inFile)];
  // Files of a resolver that is installed but not in use come last.
  const usesResolved = local.some((server) => RESOLVED_STUB.test(server));
  for (const source of usesResolved ? [inFile(RESOLVED), ...others] : [...others, inFile(RESOLVED)]) {
    const servers = (await source()).filter(isReachable);
    if (servers.length > 0) return [...new Set(servers)];
  }
  return [];
}

/** Servers for a single domain or on another port are not plain addresses, and so do not count as reachable. */
async function readDnsmasqServers({ read, list }: NodeFiles): Promise<readonly string[]> {
  const names = ((await list?.(DNSMASQ_DIRECTORY).catch(() => [])) ?? []).filter(
    (name) => !/^\.|~$|\.dpkg-/.test(name),
  );
  const paths = [DNSMASQ_FILE, ...names.toSorted().map((name) => `${DNSMASQ_DIRECTORY}/${name}`)];
  const text = (await Promise.all(paths.map((path) => read(path).catch(() => '')))).join('\n');
  const valuesOf = (key: string): readonly string[] =>
    Array.from(text.matchAll(new RegExp(`^[ \\t]*${key}[ \\t]*=[ \\t]*(\\S+)`, 'gm')), ([, value = '']) => value);
  const files = await Promise.all(valuesOf('resolv-file').map((path) => readResolvConf(path, read)));
  return [
    ...valuesOf('server').map((server) => server.replace(/#53$/, '')),
    ...files.flatMap(({ servers }) => servers),
  ];
}
