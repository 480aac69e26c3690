import { BUILD } from '@steppe/agent-core';
import { CLOSED_PORTS_TAG, INNER_ADDRESS_TAG, OUTER_ADDRESS_TAG } from '@steppe/domain/internal';
import { lookUpHost } from '@steppe/runtime/internal';
import {
  formatEndpoint,
  isWildcard,
  parseEndpoint,
  refusal,
  settingsOf,
  type Endpoint,
  type Problem,
} from '@steppe/setup/internal';
import { isPrivateAddress } from '@steppe/values/internal';
import { isIPv4, isIPv6, SocketAddress } from 'node:net';
import type { MachineFacts } from './machine-facts.js';
import type { Machine } from './machines.js';
import { steppeVersionOf } from './own-release.js';
import type { RoleFlags } from './roles.js';
import type { ConnectivityProbe } from './connectivity-probe.js';

/**
 * The port that stands for all ports of tasks in a probe. It is the last of the default range, so it is rarely in use.
 */
const SAMPLE_TASK_PORT = 32_000;

/** A live server of the region. */
export interface Server {
  readonly name: string;
  readonly api: Endpoint;
  /** The server's ports for RPC and gossip. The list is empty if only the region's machines may connect to them. */
  readonly ports: readonly number[];
  readonly outer: string | undefined;
  /** The API endpoint on the server's own interface, if the server advertises a NAT address instead. */
  readonly bound: Endpoint | undefined;
}

/** The inputs for choosing a machine's addresses. */
export interface AddressContext {
  readonly flags: RoleFlags;
  /** The address of the SSH connection on the machine's side. */
  readonly sshAddress: string;
  /** The addresses to which the workstation resolves the machine's SSH host name. */
  readonly resolvedAddresses: readonly string[];
  readonly addresses: MachineFacts['addresses'];
  readonly probe: ConnectivityProbe;
}

export interface AddressChoice {
  readonly flags: RoleFlags;
  /** The server through which the machine joins. If it is `undefined`, the join token names the server. */
  readonly via?: Endpoint | undefined;
  readonly warning?: string | undefined;
}

/**
 * Rejects empty, loopback and link-local addresses. An SSH connection through a tunnel, for example, arrives on
 * loopback.
 */
const isUsable = (address: string): boolean => !/^(?:$|127\.|::1$|fe80:)/.test(address);

function isLocalAddress(text: string, { addresses, sshAddress }: AddressContext): boolean {
  // An IPv6 address has many spellings, so it is normalized first.
  const address = isIPv6(text) ? new SocketAddress({ address: text, family: 'ipv6' }).address : text;
  return address === sshAddress || addresses.some((each) => each.address === address);
}

/**
 * Resolves the machine's SSH host name, with IPv4 addresses first. Behind a jump host the result is empty, because the
 * name then need not be the machine's outer address.
 */
export async function resolveSshHost({ shell }: Machine): Promise<readonly string[]> {
  const { name, isProxied } = await shell.findHost();
  const found = name === undefined || isProxied ? [] : await lookUpHost(name).catch(() => []);
  return found
    .toSorted((a, b) => a.family - b.family)
    .map(({ address }) => address)
    .filter(isUsable);
}

export function serversOf(
  members: readonly {
    readonly Name: string;
    readonly Port: number;
    readonly Tags?: Readonly<Record<string, string>> | null;
  }[],
): readonly Server[] {
  return members.flatMap(({ Name, Port, Tags }) => {
    const api = parseEndpoint(Tags?.['https_addr'] ?? '');
    const ports = Tags?.[CLOSED_PORTS_TAG] === undefined ? [Number(Tags?.['port']), Port] : [];
    const outer = parseEndpoint(Tags?.[OUTER_ADDRESS_TAG] ?? '', 1)?.host;
    const bound = parseEndpoint(Tags?.[INNER_ADDRESS_TAG] ?? '', api?.port);
    return api === undefined ? [] : [{ name: Name, api, ports, outer, bound }];
  });
}

/** Returns the address of the interface on which the SSH connection has arrived, preferably an IPv4 address. */
function sshInterfaceAddress({ sshAddress, addresses }: AddressContext): string | undefined {
  if (!isUsable(sshAddress)) return undefined;
  const device = addresses.find(({ address }) => address === sshAddress)?.device;
  const ipv4 = addresses.find((each) => each.device === device && isIPv4(each.address))?.address;
  return isIPv4(sshAddress) ? sshAddress : (ipv4 ?? sshAddress);
}

/**
 * Adds `-bind` if `-address` is the machine's NAT address, on which it cannot listen.
 * @throws SETUP_REFUSED for any other `-address` that no interface has, because it is probably a mistake
 */
function withBind(context: AddressContext, inner: string | undefined): RoleFlags {
  const { flags, addresses, resolvedAddresses } = context;
  const { address, outerAddress } = settingsOf(flags, { name: '', address: '' });
  if (!isUsable(address) || addresses.length === 0 || isLocalAddress(address, context) || flags.bind !== undefined)
    return flags;
  if (inner !== undefined && [outerAddress, ...resolvedAddresses].includes(address)) return { ...flags, bind: inner };
  throw refusal({
    cause: `The machine has ${addresses.map((each) => each.address).join(', ')}, and not the -address ${address}.`,
    remedy: 'Correct the flag, or leave it out. Behind NAT, also pass one of its addresses as -bind.',
  });
}

/**
 * Sets the default of `-outer-address`, unless it equals `-address`. Equal values would declare that the machine is
 * outside the servers' network, which an `-address` alone does not imply.
 */
const withOuterAddress = (flags: RoleFlags, outer: string | undefined): RoleFlags =>
  outer === undefined || outer === flags.address ? flags : { 'outer-address': outer, ...flags };

/** Returns the flags for a machine that the others reach only at its outer address. */
const advertiseOuterAddress = ({ flags, ...rest }: AddressContext, inner: string | undefined): RoleFlags =>
  withBind({ ...rest, flags: { ...(flags['outer-address'] && { address: flags['outer-address'] }), ...flags } }, inner);

/**
 * Chooses the addresses of a new cluster's first server. By default, `init` would take a private address, which the
 * workstation often cannot reach.
 */
export async function chooseForFirstServer(context: AddressContext): Promise<AddressChoice> {
  const own = sshInterfaceAddress(context);
  const { resolvedAddresses, probe } = context;
  const natAddress = resolvedAddresses.find((each) => !isLocalAddress(each, context));
  const given = withBind(context, own);
  if ((given.address ?? own) === undefined) return { flags: given };
  const flags = withOuterAddress({ ...(own !== undefined && { address: own }), ...given }, natAddress);
  const { address, bind, outerAddress, httpPort } = settingsOf(flags, { name: '', address: '' });
  const isOpen = async (host: string): Promise<boolean> =>
    host !== '' && ((await probe.findClosed('workstation', host, [httpPort]))?.length ?? 0) === 0;
  // NAT forwards to the interface on which the SSH connection has arrived.
  const answersOutside = isWildcard(bind) || bind === own || isLocalAddress(outerAddress, context);
  if ((answersOutside && (await isOpen(outerAddress))) || (await isOpen(address))) return { flags };
  const other = resolvedAddresses.find((each) => each !== address && isLocalAddress(each, context));
  // A user who passes a private -address does not expect the server to listen on a public one.
  if (other !== undefined && given.address === undefined && (await isOpen(other)))
    return { flags: { ...flags, ...withOuterAddress(given, other) } };
  const isOnPrivateInterface =
    given.address !== undefined && bind !== own && !answersOutside && resolvedAddresses.length > 0;
  const remedy = isOnPrivateInterface
    ? `Commands then need a way into that network, such as a VPN; only \`machine add\` finds one over SSH. With ${other === undefined ? '-bind=0.0.0.0' : `-outer-address=${other}`}, the server answers on the public address too.`
    : `Allow that port in the firewall. Behind NAT, forward it, and pass the public address as -outer-address.`;
  const host = answersOutside && outerAddress !== '' ? outerAddress : address;
  return { flags, warning: `This workstation cannot reach ${formatEndpoint({ host, port: httpPort })}. ${remedy}` };
}

/**
 * Returns the role for which addresses are chosen, or `member` if the machine keeps its addresses. A machine with
 * agents keeps its version of Steppe, and another version may not know the flags that the probes would choose.
 */
export function joiningRoleOf(
  isServer: boolean,
  { server, client, current }: Pick<MachineFacts, 'server' | 'client' | 'current'>,
): 'server' | 'client' | 'member' {
  if ((server ?? client) === undefined) return isServer ? 'server' : 'client';
  return isServer && server === undefined && steppeVersionOf(current) === BUILD.steppeVersion ? 'server' : 'member';
}

/**
 * Chooses the addresses of a machine that joins a region, and the server through which it joins.
 * @param role - `member` if the machine has joined before, and so keeps its addresses
 * @throws SETUP_REFUSED
 */
export async function chooseForJoiningMachine(
  context: AddressContext,
  servers: readonly Server[],
  role: 'server' | 'client' | 'member',
): Promise<AddressChoice> {
  const routes = await probeServers(context, servers, role === 'server');
  if (routes === undefined) return { flags: context.flags };
  const open = routes.filter(({ closed }) => closed.length === 0);
  const route = open.find(({ isInner }) => isInner || role !== 'server');
  if (role === 'member') return { flags: context.flags, via: route?.api };
  if (route === undefined) throw refusal(open.length > 0 ? serversBehindNat(servers) : noRoute(routes));
  const inner = route.source || sshInterfaceAddress(context);
  const flags = withBind(context, inner);
  // A new server listens on a public interface only if another server has an outer address too.
  const mayUsePublicInterface = role === 'client' || servers.some(({ outer }) => outer !== undefined);
  const outer =
    flags['outer-address'] ??
    context.resolvedAddresses.find(
      (each) =>
        !isLocalAddress(each, context) || (mayUsePublicInterface && each !== inner && isPrivateAddress(inner ?? each)),
    );
  const isOutside = role === 'client' && !open.some(({ isInSameNetwork }) => isInSameNetwork);
  const known = { ...context, flags: withOuterAddress(flags, outer ?? (isOutside ? inner : undefined)) };
  const choice = await probeMachine(
    isOutside ? { ...known, flags: advertiseOuterAddress(known, inner) } : known,
    inner,
    role,
  );
  return { ...choice, via: route.api };
}

interface Route {
  readonly api: Endpoint;
  /** Whether the servers use this address among themselves. */
  readonly isInner: boolean;
  /** Whether the machine is in the network of that server. */
  readonly isInSameNetwork: boolean;
  readonly closed: readonly Endpoint[];
  readonly source: string;
}

/** Probes each server's ports from the machine. Routes to inner addresses come first in the result. */
async function probeServers(
  { probe }: AddressContext,
  servers: readonly Server[],
  needsGossip: boolean,
): Promise<readonly Route[] | undefined> {
  const routesTo = (host: string | undefined, { api, ports, bound }: Server) => {
    if (host === undefined) return [];
    const others = ports.slice(0, needsGossip ? 2 : 1).map((port) => ({ host, port }));
    return [{ api: { host, port: api.port }, others, bound, isInner: host === api.host }];
  };
  const routes = [
    ...servers.flatMap((each) => routesTo(each.api.host, each)),
    ...servers.flatMap((each) => routesTo(each.outer, each)),
  ];
  const reached =
    routes.length === 0
      ? undefined
      : await probe.dial(routes.flatMap(({ api, others, bound }) => [api, ...others, ...(bound ? [bound] : [])]));
  return (
    reached &&
    routes.map(({ api, others, bound, isInner }) => ({
      api,
      isInner,
      isInSameNetwork: isInner && (bound === undefined || reached.has(bound)),
      closed: [api, ...others].filter((target) => !reached.has(target)),
      source: reached.get(api) ?? '',
    }))
  );
}

function noRoute(routes: readonly Route[]): Problem {
  const mayBeNat = routes.every(
    ({ api, isInner, closed }) => isInner && isPrivateAddress(api.host) && closed.includes(api),
  );
  const nat =
    'If the servers are behind NAT, and this machine is outside their network, record the public address of each: `steppe machine add -outer-address=PUBLIC USER@SERVER`, after `steppe machine upgrade`. Otherwise, allow';
  return {
    cause: `The machine cannot connect to ${routes.flatMap(({ closed }) => closed.map(formatEndpoint)).join(', ')}.`,
    remedy: `${mayBeNat ? nat : 'Allow'} these ports in the firewalls, and in any NAT before the servers.`,
  };
}

function serversBehindNat(servers: readonly Server[]): Problem {
  const commands = servers.flatMap(({ api, outer }) =>
    outer === undefined ? [] : [`steppe machine add -address=${outer} -bind=${api.host} USER@${outer}`],
  );
  return {
    cause:
      'The machine reaches the servers only at their outer addresses, as through NAT, and they use the inner ones among themselves.',
    remedy: [
      'Add it as a client, without -server. Or first move the servers to their outer addresses, one at a time. The ingress then also uses those for tasks on them:',
      ...commands,
    ].join('\n      '),
  };
}

/** Has a server connect to the machine, and chooses the outer address if only that one is reachable. */
async function probeMachine(
  context: AddressContext,
  inner: string | undefined,
  role: 'server' | 'client',
): Promise<AddressChoice> {
  const { flags, probe } = context;
  const { address, outerAddress, rpcPort, serfPort, etcdPort } = settingsOf(flags, { name: '', address: inner ?? '' });
  if (!isUsable(address)) return { flags };
  const ports = role === 'server' ? [rpcPort, serfPort, etcdPort] : [SAMPLE_TASK_PORT];
  const closed = (await probe.findClosed('server', address, ports)) ?? [];
  // Without -address, `join` would have to guess between the inner and the outer address.
  const innerFlags = outerAddress === '' ? flags : { address, ...flags };
  if (closed.length === 0) return { flags: innerFlags };
  const places = closed.map((port) => formatEndpoint({ host: address, port }));
  if (flags.address === undefined && outerAddress !== '') {
    const outside = (await probe.findClosed('server', outerAddress, ports)) ?? ports;
    if (outside.length === 0) return { flags: advertiseOuterAddress(context, inner) };
    places.push(...outside.map((port) => formatEndpoint({ host: outerAddress, port })));
  }
  const cause = `A server cannot connect to the machine at ${places.join(', ')}.`;
  const natFlags = `, and pass -address=${outerAddress || 'PUBLIC'} -bind=${flags.bind ?? inner}`;
  const nat = `Behind NAT, forward them too${address === outerAddress ? '' : natFlags}.`;
  if (role === 'server') throw refusal({ cause, remedy: `Allow these ports in the firewalls. ${nat}` });
  return {
    flags: innerFlags,
    warning: `${cause} The client works without that, but an ingress and tasks on other nodes need the ports of its tasks, 20000 to 32000. Allow them in the firewalls. ${nat}`,
  };
}
