import type { Node } from '@steppe/domain';
import { goQuote, parseGoBool } from '@steppe/values';
import { resolveTarget } from '../feasibility/target.js';
import { DEFAULT_HOST_NETWORK, hostAddresses } from '../resources/host-addresses.js';
import type { PlacementCandidate, PlacementRule } from './placement-rule.js';

/** Needs no guard, and its reasons are Nomad's, without the name of the rule. */
interface BuiltInRule extends PlacementRule {
  isFeasible(candidate: PlacementCandidate): true | { readonly reason: string };
}

export function problemOf(rule: BuiltInRule, candidate: PlacementCandidate): string | undefined {
  const answer = rule.isFeasible(candidate);
  return answer === true ? undefined : answer.reason;
}

export const DRIVERS: BuiltInRule = {
  name: 'drivers',
  isFeasible: ({ node, group }) =>
    group.tasks.every(({ driver }) => hasDriver(node, driver)) || { reason: 'missing drivers' },
};

/** A group's first network determines its mode. */
export const NETWORK: BuiltInRule = {
  name: 'network',
  isFeasible: ({ node: { resources }, group }) => {
    const [first] = group.networks;
    if (first === undefined || first.mode === 'none') return true;
    const mode = first.mode || 'host';
    const isOffered =
      mode === 'host' ? resources.networks.length > 0 : resources.interfaces?.some((each) => each.mode === mode);
    return isOffered === true || { reason: 'missing network' };
  },
};

/** Depends on the node, not on its class: a port can name its host network with a unique property. */
export const HOST_NETWORKS: BuiltInRule = {
  name: 'host-networks',
  isFeasible: ({ node, group }) => {
    for (const { reservedPorts, dynamicPorts } of group.networks) {
      for (const { label, hostNetwork } of [...reservedPorts, ...dynamicPorts]) {
        const name = resolveTarget(hostNetwork || DEFAULT_HOST_NETWORK, node);
        const port = `for port ${goQuote(label)}`;
        if (name === undefined) return { reason: `invalid host network ${goQuote(hostNetwork)} template ${port}` };
        if (hostAddresses(node, name).length === 0) return { reason: `missing host network ${goQuote(name)} ${port}` };
      }
    }
    return true;
  },
};

export function hasDriver({ drivers, attributes }: Node, name: string): boolean {
  const driver = Object.hasOwn(drivers, name) ? drivers[name] : undefined;
  if (driver !== undefined) return driver.detected && driver.healthy;
  return parseGoBool(attributes[`driver.${name}`] ?? '') === true;
}
