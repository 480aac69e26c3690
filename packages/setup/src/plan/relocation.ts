import type { Interfaces } from '@steppe/values';
import { isIP } from 'node:net';
import type { StartFlags } from '../commands/flags.js';
import { isLoopback } from './endpoint.js';
import { isWildcard, type Settings } from './settings.js';

interface Network {
  readonly interfaces: ReturnType<Interfaces>;
  /** Whether the machine can listen on the configured address. */
  readonly canBind: boolean;
  /** The local address from which it reaches the given server. */
  readonly route: string | undefined;
}

const LINK_LOCAL = /^(?:169\.254\.|fe80:)/i;

/** Returns the interface that has an address, or an empty string if there is none. */
const deviceOf = (address: string, interfaces: Network['interfaces']): string =>
  interfaces.find((each) => each.address === address)?.interface ?? '';

/** Finds the interface of an agent's address. Behind NAT, only the bind address is on an interface. */
export const ownDevice = (
  { address, bind }: Pick<Settings, 'address' | 'bind'>,
  interfaces: Network['interfaces'],
): string => deviceOf(address, interfaces) || (isLoopback(bind) ? '' : deviceOf(bind, interfaces));

/**
 * Returns the settings with the addresses that the flags ask for, or with the successor of an address that the machine
 * has lost.
 */
export function relocated(settings: Settings, flags: StartFlags, network: Network): Settings {
  const isAny = isWildcard(settings.bind);
  // A NAT address is never on an interface, so it does not count as lost.
  const isLost = isAny
    ? settings.device !== '' && deviceOf(settings.address, network.interfaces) === ''
    : !network.canBind;
  const successor = isLost ? successorOf(settings, network) : undefined;
  const isDirect = settings.bind === settings.address;
  const { 'outer-address': outerAddress = settings.outerAddress, 'close-ports': closesPorts = settings.closesPorts } =
    flags;
  // A machine that advertises its outer address keeps doing so when that address changes.
  const kept = (!isDirect && settings.address === settings.outerAddress && outerAddress) || settings.address;
  const address = flags.address ?? (isDirect || isAny ? successor : undefined) ?? kept;
  const bind = flags.bind ?? (isDirect ? address : ((isAny ? undefined : successor) ?? settings.bind));
  const device = address === settings.address ? settings.device : ownDevice({ address, bind }, network.interfaces);
  return { ...settings, address, bind, device, outerAddress, closesPorts };
}

/**
 * Finds the new address of a machine. It never guesses another interface, because the cluster's may only be down, and
 * the other one may be public.
 */
function successorOf({ device, address, bind }: Settings, { interfaces, route }: Network): string | undefined {
  if (route !== undefined && !isLoopback(route)) return route;
  const family = isIP(isWildcard(bind) ? address : bind);
  const candidates = interfaces.filter(
    (each) => each.interface === device && isIP(each.address) === family && !LINK_LOCAL.test(each.address),
  );
  return candidates.length === 1 ? candidates[0]?.address : undefined;
}

export const hasMoved = (from: Settings, to: Settings): boolean => from.address !== to.address || from.bind !== to.bind;

/** Whether network settings have changed. The agent must then restart, because it reads them only when it starts. */
export const hasNewNetwork = (from: Settings, to: Settings): boolean =>
  hasMoved(from, to) || from.outerAddress !== to.outerAddress || from.closesPorts !== to.closesPorts;
