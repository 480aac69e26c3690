import type { AgentConfig } from '@steppe/config';
import { isPublicAddress, unbracketHost } from '@steppe/values/internal';
import { isIPv4 } from 'node:net';
import { hostOf } from '../certificates/certificate-issuer.js';

type Listener = 'http' | 'rpc' | 'serf';

/** Where hosts of the internet may reach a machine. A firewall in front of it is invisible here. */
interface Exposure {
  readonly publicAddresses: readonly string[];
  /** Those of them that lead to a port of the agent that `close_ports` would close. */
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
    // An address of no interface is that of NAT. A server also listens on the outer address of a second card.
    return own.includes(address) ? server.enabled && address === advertise.outer : !/^(?:127\.|::1$)/.test(host);
  };
  return {
    publicAddresses,
    listening: publicAddresses.filter((address) => bound.some((host) => leadsTo(address, host))),
  };
}
