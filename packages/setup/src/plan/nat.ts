import type { AgentRole } from '@steppe/certificates/internal';
import { isIP } from 'node:net';
import type { Problem } from '../errors.js';
import { isLoopback, type Endpoint } from './endpoint.js';
import { isWildcard, type Settings } from './settings.js';

/** What a joining machine has found out about its route to the servers. */
export interface NatFacts {
  readonly role: AgentRole;
  readonly settings: Settings;
  readonly isAddressGiven: boolean;
  readonly localAddresses: readonly string[];
  /** The endpoint at which the machine has reached a server, if the servers do not advertise that address. */
  readonly unadvertisedEndpoint: Endpoint | undefined;
  /** The hosts that the servers advertise. */
  readonly innerHosts: readonly string[];
  /** Whether the machine cannot connect to ports that it needs, and has no outer addresses to try. */
  readonly lacksRoute: boolean;
  /** Whether a server has answered at its inner address. */
  readonly isInside: boolean;
  /** The source address that a server has seen for this machine, or an empty string if it is unknown. */
  readonly source: string;
}

export interface NatVerdict {
  readonly settings: Settings;
  readonly problem?: Problem;
  readonly warning?: string;
}

/** Decides whether a machine can join with its addresses, and adjusts them if it is behind NAT. */
export function checkNat(facts: NatFacts): NatVerdict {
  const { role, settings, isAddressGiven, localAddresses, unadvertisedEndpoint, isInside, source } = facts;
  const { address, bind, outerAddress } = settings;
  if (facts.lacksRoute && !isInside && unadvertisedEndpoint !== undefined)
    return { settings, problem: serversBehindNat(facts, unadvertisedEndpoint) };
  // An address that is on no local interface is already an outer address.
  if (!localAddresses.includes(address) || isLoopback(address)) return { settings };
  const isTranslated = source !== '' && !isLoopback(source) && !localAddresses.includes(source);
  const cause = `The servers see this machine come from ${source}, not from ${address}, so it is behind NAT.`;
  if (role === 'server') {
    if (!isTranslated || !isInside) return { settings };
    // This is only a warning, because a gateway may translate addresses and still route in both directions.
    const remedy = `Unless they reach ${address}, it cannot join: then repeat this command with -address=${source} -bind=${bind} -outer-address=${source}.`;
    return { settings, warning: `${cause} ${remedy}` };
  }
  if (isAddressGiven || (isInside && !isTranslated)) return { settings };
  // The node advertises its outer address, which tells the ingress that the node is in another network.
  if (outerAddress !== '' && !isWildcard(bind) && isTranslated)
    return { settings: { ...settings, address: outerAddress } };
  if (!isTranslated)
    return {
      settings: unadvertisedEndpoint === undefined ? settings : { ...settings, outerAddress: outerAddress || address },
    };
  const hint = `An ingress in another network reaches its tasks only if ${source} leads to this machine, and you repeat this command with -address=${source} -bind=${bind} -outer-address=${source}.`;
  return { settings, warning: `${cause} ${hint}` };
}

function serversBehindNat({ role, innerHosts }: NatFacts, { host }: Endpoint): Problem {
  const outer = isIP(host) === 0 ? '' : ` (${host} for this one)`;
  return {
    cause: `This machine reaches a server at ${host}, but not at the addresses that the servers advertise (${innerHosts.join(', ')}). They are probably behind NAT, or in a private network.`,
    remedy:
      role === 'client'
        ? `Run \`steppe start -outer-address=OUTER\` on each server with its public address${outer}, and allow their RPC port there.`
        : `Servers use one address among themselves. Connect them with a private network. Or run \`steppe start -address=OUTER -bind=INNER -outer-address=OUTER\` on each server in turn with its public address${outer}, and give this one such flags too if it is behind NAT.`,
  };
}
