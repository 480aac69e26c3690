// The notes about what safe defaults affect, beyond the settings of an agent.
import { JOB_WIRE } from '@steppe/domain';
import { describeDefault } from '../defaults/safe-default.js';
import { concernsJob, TASK_DEFAULTS, type TaskDefault } from '../defaults/task-defaults.js';
import type { JobNote, Machine, Note } from './note.js';

/** A node of 0.6.0 does not show whether it has chosen a setting, so only the check on its machine can stop the upgrade. */
function noteOf(each: TaskDefault): JobNote {
  const [attribute, values] = each.lacking;
  return {
    version: '0.7.0',
    applies: (job, { nodes }) =>
      nodes?.some((node) => values.test(node[attribute] ?? '')) !== false &&
      concernsJob(each, JOB_WIRE.decode(job, 'Job')),
    isGeneral: true,
    needsAction: true,
    text: `A task can fail at its next start, unless the configuration of its node has this setting. ${describeDefault(each)}`,
  };
}

const OWN_NAMESPACE_NOTE: JobNote = {
  version: '0.7.0',
  applies: ({ Namespace = '' }) => ['steppe-ingress', 'steppe-notifications'].includes(Namespace),
  isGeneral: true,
  text: 'In the namespace of this job, a policy for namespace "*" now grants only list-jobs and read-job. Give those who need more a rule with its exact name.',
};

export const DEFAULT_NOTES: readonly JobNote[] = [...TASK_DEFAULTS.map(noteOf), OWN_NAMESPACE_NOTE];

export const VAULT_NOTE: Note<Machine> = {
  version: '0.7.0',
  applies: ({ config }) => config.server.enabled && config.vault.some(({ enabled }) => enabled),
  isGeneral: true,
  text: "The policy that `steppe setup vault` has written lets tasks list the names of other namespaces' secrets. Repeat that command with -overwrite, because no agent has a token of Vault.",
};
