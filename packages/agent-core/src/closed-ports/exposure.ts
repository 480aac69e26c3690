import type { AgentConfig } from '@steppe/config';
import { isPublicAddress, unbracketHost } from '@steppe/values/internal';
import { isIPv4 } from 'node:net';
import { hostOf } from '../certificates/certificate-issuer.js';

type Listener = 'http' | 'rpc' | 'serf';

/** The addresses at which hosts on the internet may reach a machine. An external firewall is not taken into account. */
interface Exposure {
  readonly publicAddresses: readonly string[];
  /** The public addresses at which the agent listens on a port that `close_ports` would close. */
  readonly listening: readonly string[];
}

/** @param own - the addresses of the machine's interfaces */
export function exposureOf(config: AgentConfig, own: readonly string[]): Exposure {
  const { addresses, advertise, server } = config;
  const listeners: readonly Listener[] = server.enabled ? ['rpc', 'serf'] : ['http'];
  const announced = [advertise.outer, ...listeners.map((name) => hostOf(advertise[name]))];
  const publicAddresses = [...new Set([...own, ...announced])].filter(isPublicAddress);
  const bound = listeners.flatMap((name) => addresses[name].split(/\s+/)).map(unbracketHost);
  const leadsTo = (address: string, host: string): boolean => {
    if (host === address || host === '::' || (host === '0.0.0.0' && isIPv4(address))) return true;
    // An address that belongs to no interface is a NAT address. A server also listens on the outer address of a second
    // network card.
    return own.includes(address) ? server.enabled && address === advertise.outer : !/^(?:127\.|::1$)/.test(host);
  };
  return {
    publicAddresses,
    listening: publicAddresses.filter((address) => bound.some((host) => leadsTo(address, host))),
  };
}
