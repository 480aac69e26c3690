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
import type { Trials } from './trials.js';

/** The last of the default range, which tasks get least often. */
const PORT_OF_A_TASK = 32_000;

/** A live server of the region. */
export interface Server {
  readonly name: string;
  readonly api: Endpoint;
  /** Its ports for RPC and gossip; none if it admits only the region's machines there. */
  readonly ports: readonly number[];
  readonly outer: string | undefined;
  /** Its API on the card, if it advertises the address of NAT. */
  readonly bound: Endpoint | undefined;
}

/** What is known before any connection is tried. */
export interface Situation {
  readonly flags: RoleFlags;
  /** The machine's own address of the SSH connection. */
  readonly sshAddress: string;
  /** The addresses at which the workstation finds the machine. */
  readonly dialed: readonly string[];
  readonly addresses: MachineFacts['addresses'];
  readonly trials: Trials;
}

export interface Choice {
  readonly flags: RoleFlags;
  /** The server at which the machine joins; `undefined` for the one that the token names. */
  readonly via?: Endpoint | undefined;
  readonly warning?: string | undefined;
}

/** A tunnel has no useful address. */
const isUsable = (address: string): boolean => !/^(?:$|127\.|::1$|fe80:)/.test(address);

function isOwn(text: string, { addresses, sshAddress }: Situation): boolean {
  // An IPv6 address has many spellings.
  const address = isIPv6(text) ? new SocketAddress({ address: text, family: 'ipv6' }).address : text;
  return address === sshAddress || addresses.some((each) => each.address === address);
}

/** IPv4 comes first. A name that only a jump host resolves says nothing about the outside. */
export async function findDialed({ shell }: Machine): Promise<readonly string[]> {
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

/** The IPv4 address of the card over which ssh has come, if that has one. */
function ownAddress({ sshAddress, addresses }: Situation): string | undefined {
  if (!isUsable(sshAddress)) return undefined;
  const device = addresses.find(({ address }) => address === sshAddress)?.device;
  const ipv4 = addresses.find((each) => each.device === device && isIPv4(each.address))?.address;
  return isIPv4(sshAddress) ? sshAddress : (ipv4 ?? sshAddress);
}

/** The outer address of NAT needs a `-bind`. Any other that no card has may be a mistake. */
function withBind(situation: Situation, inner: string | undefined): RoleFlags {
  const { flags, addresses, dialed } = situation;
  const { address, outerAddress } = settingsOf(flags, { name: '', address: '' });
  if (!isUsable(address) || addresses.length === 0 || isOwn(address, situation) || flags.bind !== undefined)
    return flags;
  if (inner !== undefined && [outerAddress, ...dialed].includes(address)) return { ...flags, bind: inner };
  throw refusal({
    cause: `The machine has ${addresses.map((each) => each.address).join(', ')}, and not the -address ${address}.`,
    remedy: 'Correct the flag, or leave it out. Behind NAT, also pass one of its addresses as -bind.',
  });
}

/** An `-address` that is the outer one says nothing about networks, unless `-outer-address` repeats it. */
const withOuter = (flags: RoleFlags, outer: string | undefined): RoleFlags =>
  outer === undefined || outer === flags.address ? flags : { 'outer-address': outer, ...flags };

/** The flags of a machine that the others reach only at its outer address. */
const atOuter = ({ flags, ...rest }: Situation, inner: string | undefined): RoleFlags =>
  withBind({ ...rest, flags: { ...(flags['outer-address'] && { address: flags['outer-address'] }), ...flags } }, inner);

/** The default of `init` is a private address, which a workstation often cannot reach. */
export async function chooseForFounder(situation: Situation): Promise<Choice> {
  const own = ownAddress(situation);
  const { dialed, trials } = situation;
  const ofNat = dialed.find((each) => !isOwn(each, situation));
  const given = withBind(situation, own);
  if ((given.address ?? own) === undefined) return { flags: given };
  const flags = withOuter({ ...(own !== undefined && { address: own }), ...given }, ofNat);
  const { address, bind, outerAddress, httpPort } = settingsOf(flags, { name: '', address: '' });
  const isOpen = async (host: string): Promise<boolean> =>
    host !== '' && ((await trials.findClosed('workstation', host, [httpPort]))?.length ?? 0) === 0;
  // NAT leads to the card over which ssh has come.
  const answersOutside = isWildcard(bind) || bind === own || isOwn(outerAddress, situation);
  if ((answersOutside && (await isOpen(outerAddress))) || (await isOpen(address))) return { flags };
  const other = dialed.find((each) => each !== address && isOwn(each, situation));
  // Whoever names a private address does not expect the server on a public one.
  if (other !== undefined && given.address === undefined && (await isOpen(other)))
    return { flags: { ...flags, ...withOuter(given, other) } };
  const isOnPrivateCard = given.address !== undefined && bind !== own && !answersOutside && dialed.length > 0;
  const remedy = isOnPrivateCard
    ? `Commands then need a way into that network, such as a VPN; only \`machine add\` finds one over SSH. With ${other === undefined ? '-bind=0.0.0.0' : `-outer-address=${other}`}, the server answers on the public address too.`
    : `Allow that port in the firewall. Behind NAT, forward it, and pass the public address as -outer-address.`;
  const host = answersOutside && outerAddress !== '' ? outerAddress : address;
  return { flags, warning: `This workstation cannot reach ${formatEndpoint({ host, port: httpPort })}. ${remedy}` };
}

/** A machine with agents keeps its programs, and those of another version may not know the flags that the trials choose. */
export function roleOfJoiner(
  isServer: boolean,
  { server, client, current }: Pick<MachineFacts, 'server' | 'client' | 'current'>,
): 'server' | 'client' | 'member' {
  if ((server ?? client) === undefined) return isServer ? 'server' : 'client';
  return isServer && server === undefined && steppeVersionOf(current) === BUILD.steppeVersion ? 'server' : 'member';
}

/** @param role - `member` if the machine has joined before, and so keeps its addresses. @throws SETUP_REFUSED */
export async function chooseForJoiner(
  situation: Situation,
  servers: readonly Server[],
  role: 'server' | 'client' | 'member',
): Promise<Choice> {
  const ways = await tryServers(situation, servers, role === 'server');
  if (ways === undefined) return { flags: situation.flags };
  const open = ways.filter(({ closed }) => closed.length === 0);
  const way = open.find(({ isInner }) => isInner || role !== 'server');
  if (role === 'member') return { flags: situation.flags, via: way?.api };
  if (way === undefined) throw refusal(open.length > 0 ? serversBehindNat(servers) : noWay(ways));
  const inner = way.source || ownAddress(situation);
  const flags = withBind(situation, inner);
  // A server answers on a public card only if the others can be reached from outside too.
  const mayBeOnCard = role === 'client' || servers.some(({ outer }) => outer !== undefined);
  const outer =
    flags['outer-address'] ??
    situation.dialed.find(
      (each) => !isOwn(each, situation) || (mayBeOnCard && each !== inner && isPrivateAddress(inner ?? each)),
    );
  const isOutside = role === 'client' && !open.some(({ isNear }) => isNear);
  const known = { ...situation, flags: withOuter(flags, outer ?? (isOutside ? inner : undefined)) };
  const choice = await tryMachine(isOutside ? { ...known, flags: atOuter(known, inner) } : known, inner, role);
  return { ...choice, via: way.api };
}

interface Way {
  readonly api: Endpoint;
  /** Whether the servers use this address among themselves. */
  readonly isInner: boolean;
  /** Whether the machine is in the network of that server. */
  readonly isNear: boolean;
  readonly closed: readonly Endpoint[];
  readonly source: string;
}

/** The inner addresses come first. */
async function tryServers(
  { trials }: Situation,
  servers: readonly Server[],
  needsGossip: boolean,
): Promise<readonly Way[] | undefined> {
  const at = (host: string | undefined, { api, ports, bound }: Server) => {
    if (host === undefined) return [];
    const others = ports.slice(0, needsGossip ? 2 : 1).map((port) => ({ host, port }));
    return [{ api: { host, port: api.port }, others, bound, isInner: host === api.host }];
  };
  const ways = [
    ...servers.flatMap((each) => at(each.api.host, each)),
    ...servers.flatMap((each) => at(each.outer, each)),
  ];
  const reached =
    ways.length === 0
      ? undefined
      : await trials.dial(ways.flatMap(({ api, others, bound }) => [api, ...others, ...(bound ? [bound] : [])]));
  return (
    reached &&
    ways.map(({ api, others, bound, isInner }) => ({
      api,
      isInner,
      isNear: isInner && (bound === undefined || reached.has(bound)),
      closed: [api, ...others].filter((target) => !reached.has(target)),
      source: reached.get(api) ?? '',
    }))
  );
}

function noWay(ways: readonly Way[]): Problem {
  const mayBeNat = ways.every(
    ({ api, isInner, closed }) => isInner && isPrivateAddress(api.host) && closed.includes(api),
  );
  const nat =
    'If the servers are behind NAT, and this machine is outside their network, record the public address of each: `steppe machine add -outer-address=PUBLIC USER@SERVER`, after `steppe machine upgrade`. Otherwise, allow';
  return {
    cause: `The machine cannot connect to ${ways.flatMap(({ closed }) => closed.map(formatEndpoint)).join(', ')}.`,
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

/** Lets a server connect to the machine, and takes the outer address if only that works. */
async function tryMachine(situation: Situation, inner: string | undefined, role: 'server' | 'client'): Promise<Choice> {
  const { flags, trials } = situation;
  const { address, outerAddress, rpcPort, serfPort, etcdPort } = settingsOf(flags, { name: '', address: inner ?? '' });
  if (!isUsable(address)) return { flags };
  const ports = role === 'server' ? [rpcPort, serfPort, etcdPort] : [PORT_OF_A_TASK];
  const closed = (await trials.findClosed('server', address, ports)) ?? [];
  // Without -address, `join` would guess between the two.
  const staying = outerAddress === '' ? flags : { address, ...flags };
  if (closed.length === 0) return { flags: staying };
  const places = closed.map((port) => formatEndpoint({ host: address, port }));
  if (flags.address === undefined && outerAddress !== '') {
    const outside = (await trials.findClosed('server', outerAddress, ports)) ?? ports;
    if (outside.length === 0) return { flags: atOuter(situation, inner) };
    places.push(...outside.map((port) => formatEndpoint({ host: outerAddress, port })));
  }
  const cause = `A server cannot connect to the machine at ${places.join(', ')}.`;
  const flagsOfNat = `, and pass -address=${outerAddress || 'PUBLIC'} -bind=${flags.bind ?? inner}`;
  const nat = `Behind NAT, forward them too${address === outerAddress ? '' : flagsOfNat}.`;
  if (role === 'server') throw refusal({ cause, remedy: `Allow these ports in the firewalls. ${nat}` });
  return {
    flags: staying,
    warning: `${cause} The client works without that, but an ingress and tasks on other nodes need the ports of its tasks, 20000 to 32000. Allow them in the firewalls. ${nat}`,
  };
}
