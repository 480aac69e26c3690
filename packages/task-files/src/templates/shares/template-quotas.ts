import { MAX_DEPENDENCIES } from '../render/render-messages.js';
import { Quota } from './quota.js';

const MIB = 1_024 * 1_024;

const LIMITS = {
  node: { whose: 'all jobs on this node', mib: 512, dependencies: 50_000 },
  job: { whose: 'the job on this node', mib: 256, dependencies: 20_000 },
  allocation: { whose: 'the allocation', mib: 128, dependencies: MAX_DEPENDENCIES },
} as const;

/** Usage of each allocation that counts against neither its job nor the node. */
const GUARANTEED = { bytes: MIB, dependencies: 32 } as const;

/** Limits for what templates keep in the agent's memory. */
export interface TemplateQuotas {
  /** Source files, data, and output that has not been written yet. */
  readonly bytes: Quota;
  readonly dependencies: Quota;
}

export function templateQuotas(level: keyof typeof LIMITS, parent?: TemplateQuotas): TemplateQuotas {
  const { whose, mib, dependencies } = LIMITS[level];
  const guaranteed = level === 'allocation' ? GUARANTEED : { bytes: 0, dependencies: 0 };
  return {
    bytes: new Quota({
      limit: mib * MIB,
      exceeded: `the templates of ${whose} have more than ${mib} MiB of sources, data and output`,
      parent: parent?.bytes,
      guaranteed: guaranteed.bytes,
    }),
    dependencies: new Quota({
      limit: dependencies,
      exceeded: `the templates of ${whose} read more than ${dependencies} variables, services, keys and files`,
      parent: parent?.dependencies,
      guaranteed: guaranteed.dependencies,
    }),
  };
}
