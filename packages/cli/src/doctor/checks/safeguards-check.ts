import { valueOf } from '../facts/fact.js';
import type { Check, Facts, Finding } from './check.js';

const FOR_ALL = [
  ['HaltDrains', '-halt-drains', 'a drain goes on beside unhealthy replacements'],
  ['HaltRestarts', '-halt-restarts', 'a bad secret reaches every allocation in turn'],
  ['StrictNamespaces', '-strict-namespaces', "jobs can evade a namespace's ban on the host network"],
] as const;
const FOR_CSI = [
  ['HoldCSIVolumes', '-hold-csi-volumes', 'stopping a job frees the volume of an unreachable writer'],
  ['KeepMountFlags', '-keep-mount-flags', 'jobs can replace the mount flags of volumes'],
] as const;

function recommend({ region: { scheduler, csiVolumes } }: Facts): readonly Finding[] {
  const safeguards = scheduler && valueOf(scheduler)?.Safeguards;
  const hasVolumes = (valueOf(csiVolumes) ?? []).length > 0;
  const lacking = [...FOR_ALL, ...(hasVolumes ? FOR_CSI : [])].filter(([name]) => safeguards?.[name] !== true);
  if (lacking.length === 0) return [];
  return [
    {
      severity: 'info',
      subject: 'the region',
      cause: `As in Nomad, ${lacking.map(([, , risk]) => risk).join('; ')}`,
      remedy: `Run \`steppe operator scheduler set-config ${lacking.map(([, flag]) => flag).join(' ')}\`.`,
    },
  ];
}

/** Recommends the safeguards that `steppe init` turns on. It is only advice, so a token need not be able to read them. */
export const SAFEGUARDS_CHECK: Check = {
  id: 'region.safeguards',
  applies: ({ region: { scheduler, agents } }) =>
    scheduler !== undefined &&
    'value' in scheduler &&
    agents.some(({ settings }) => valueOf(settings)?.isDev === false),
  judge: recommend,
};
