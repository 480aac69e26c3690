import { goQuote } from '@steppe/values';
import type { CurrentAllocation } from '../../hooks/allocation-hook.js';
import { interpolateForGroup } from '../../interpolation/group-scope.js';

/** The value of `CNI_ARGS`. Plugins may base policies on the agent's own arguments, so a job cannot set them. */
export function cniArgs(current: CurrentAllocation): string {
  const { allocation, job, group } = current;
  const own = {
    IgnoreUnknown: 'true',
    NOMAD_REGION: job.region,
    NOMAD_NAMESPACE: job.namespace,
    NOMAD_JOB_ID: job.id,
    NOMAD_GROUP_NAME: group.name,
    NOMAD_ALLOC_ID: allocation.id,
  };
  const ofJob = group.networks
    .flatMap(({ cni }) => Object.entries(cni?.args ?? {}))
    .map(([key, text]) => {
      // Servers check only the text before interpolation.
      const value = interpolateForGroup(text, current);
      if (key.startsWith('NOMAD_') && Object.hasOwn(own, key)) {
        throw new Error(`CNI arg ${goQuote(key)} is set by the node`);
      }
      if (!/^[^;=\0]+$/.test(key)) throw new Error(`invalid CNI arg key ${goQuote(key)}`);
      if (/[;\0]/.test(value)) throw new Error(`invalid ';' or NUL character in the value of CNI arg ${goQuote(key)}`);
      return `${key}=${value}`;
    });
  // The format has no escapes, and the reference plugins refuse all arguments if one has a second `=`.
  const ofNode = Object.entries(own).filter(([, value]) => !/[;=\0]/.test(value));
  return [...ofNode.map((pair) => pair.join('=')), ...ofJob].join(';');
}
