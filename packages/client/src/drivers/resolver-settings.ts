import type { TextReader } from '../host/text-reader.js';
import { isReachable, readResolvConf } from '../networks/resolv-conf.js';
import type { TaskNameServer } from '../networks/task-name-server.js';
import { findUpstreamServers, type NodeFiles } from '../networks/upstream-servers.js';
import type { AllocContext, DnsSettings, DriverAbilities, GroupNetwork } from './alloc-context.js';

/** The resolver ignores further servers. */
const MAX_SERVERS = 3;
/** Docker's resolver, in the network of a container. */
const EMBEDDED_SERVER = '127.0.0.11';

export interface ResolverRequest {
  /** The `dns` block of the group; empty lists mean those of the node. */
  readonly wanted: DnsSettings | undefined;
  readonly mode: 'host' | 'bridge' | 'cni' | 'none';
  readonly network: GroupNetwork | undefined;
  /** The node's address on the engine's bridge, at which Podman may serve DNS. */
  readonly engineGateway: string;
  readonly abilities: DriverAbilities;
  readonly nameServer?: TaskNameServer | undefined;
}

export interface Resolver extends Pick<AllocContext, 'dns' | 'fallbackDns' | 'agentDns'> {
  /** Whether the task is left with servers that exist only in the node's network. */
  readonly isUnreachable?: boolean;
}

/** The resolver settings of a task. One with its own network or files uses the agent's server, unless its job names others. */
export async function chooseResolver(request: ResolverRequest, files: NodeFiles): Promise<Resolver> {
  const { wanted, abilities, nameServer } = request;
  const isContainer = abilities.environment === 'own';
  const usesAgent = nameServer !== undefined && (wanted?.servers.length ?? 0) === 0;
  const address = usesAgent && (await canHaveOwnFile(request, files)) ? await nameServer.address() : undefined;
  const resolver = await completeResolver(request, files);
  if (address === undefined) return resolver;
  // It is the only server: musl asks all at once, and would take the NXDOMAIN of another for a service.
  const own = { ...(resolver.dns ?? (await readResolvConf('/etc/resolv.conf', files.read))), servers: [address] };
  return isContainer
    ? { ...resolver, agentDns: own, isUnreachable: false }
    : { dns: resolver.dns && own, fallbackDns: own };
}

/** Whether a task can reach the node, and get a `resolv.conf` of its own. */
async function canHaveOwnFile({ mode, abilities }: ResolverRequest, { read }: NodeFiles): Promise<boolean> {
  if (mode !== 'host') return mode === 'bridge';
  if (abilities.environment === 'own') return true;
  // A sandbox mounts its file on the node's, and would not start without that.
  return abilities.fileSystem === 'own' && (await read('/etc/resolv.conf').catch(() => undefined)) !== undefined;
}

/** Completes the resolver settings of a group with those of the node, replacing servers that a task cannot reach. */
async function completeResolver(request: ResolverRequest, files: NodeFiles): Promise<Resolver> {
  const { read } = files;
  const { wanted, mode, abilities } = request;
  const isContainer = abilities.environment === 'own';
  const isConnected = mode === 'bridge' || mode === 'cni';
  // To its engine, a container in a CNI network has no network, and so needs no name servers.
  const takesBlock = (wanted !== undefined || (mode === 'cni' && isContainer)) && abilities.fileSystem === 'own';
  if (!isConnected && !takesBlock) return {};
  const ofNode = await readResolvConf('/etc/resolv.conf', read);
  const isFileUsable = ofNode.servers.slice(0, MAX_SERVERS).some(isReachable);
  if (isFileUsable && !takesBlock) return {};

  // A container has a network of its own by default, even if its group has none.
  const isIsolated = isConnected || (mode === 'host' && isContainer);
  const engine = await findEngineResolver(request, read);
  if (isContainer && !takesBlock && engine !== 'none') return {};
  let servers = firstFilled(wanted?.servers, isIsolated ? ofNode.servers.filter(isReachable) : ofNode.servers);
  if (servers.length === 0 && isIsolated) {
    servers = firstFilled(await findUpstreamServers(ofNode.servers, files), typeof engine === 'string' ? [] : engine);
  }
  const settings = {
    // Another task of the group may serve DNS on a loopback address.
    servers: firstFilled(servers, ofNode.servers),
    searches: firstFilled(wanted?.searches, ofNode.searches),
    options: firstFilled(wanted?.options, ofNode.options),
  };
  return {
    dns: takesBlock ? settings : undefined,
    fallbackDns: isConnected && !isFileUsable && servers.length > 0 ? settings : undefined,
    isUnreachable: isIsolated && servers.length === 0,
  };
}

/** The servers that an engine runs for the group's network. They ask the node's resolver, whatever its address. */
async function findEngineResolver(
  { network, engineGateway }: ResolverRequest,
  read: TextReader,
): Promise<readonly string[] | 'none' | 'unknown'> {
  if (network?.containerId === undefined) return 'none';
  const { servers } = await readResolvConf(network.namespace.replace(/ns\/net$/, 'root/etc/resolv.conf'), read);
  const own = servers.filter((server) => server === EMBEDDED_SERVER || server === engineGateway);
  if (own.length > 0) return own;
  return servers.length === 0 ? 'unknown' : 'none';
}

const firstFilled = (preferred: readonly string[] | undefined, other: readonly string[]): readonly string[] =>
  preferred !== undefined && preferred.length > 0 ? preferred : other;

/** Content of `/etc/resolv.conf`. */
export const resolverText = ({ servers, searches, options }: DnsSettings): string =>
  [
    ...servers.map((server) => `nameserver ${server}`),
    ...(searches.length === 0 ? [] : [`search ${searches.join(' ')}`]),
    ...(options.length === 0 ? [] : [`options ${options.join(' ')}`]),
    '',
  ].join('\n');
