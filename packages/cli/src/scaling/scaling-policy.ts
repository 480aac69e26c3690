import type { JobScalingPolicy, ScalingPolicyListStub } from '@steppe/api';
import { encodeJson, goQuote } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { displayId } from '../format/cells.js';
import { formatColumns, formatKeyValues } from '../format/columns.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { requireById } from '../shared/id-lookup.js';
import { formatted, OUTPUT_FLAGS } from '../shared/output-formats.js';

const SHOWN_FLAGS = {
  ...CLIENT_FLAGS,
  ...OUTPUT_FLAGS,
  verbose: { kind: 'bool', usage: 'show IDs in full' },
} as const;

export const scalingPolicyList = defineCommand({
  flags: {
    ...SHOWN_FLAGS,
    job: { kind: 'string', value: 'job', usage: 'list only policies of this job' },
    type: { kind: 'string', usage: 'list only policies of this type' },
  },
  takes: '',
  help: 'Lists the scaling policies of groups, which an autoscaler reads.',
  run: async ({ flags, io }) => {
    const query = { job: flags.job, type: flags.type };
    const policies = await withErrorPrefix('Error listing scaling policies: ', () =>
      createCommandClient({ flags, io }).get('/v1/scaling/policies', query),
    );
    const table = policies.length === 0 ? 'No policies found' : policyTable(policies, flags.verbose === true);
    io.writeOut(formatted(flags, policies) ?? `${table}\n`);
    return 0;
  },
});

export const scalingPolicyInfo = defineCommand({
  flags: SHOWN_FLAGS,
  takes: '<scaling policy id or prefix>',
  help: 'Shows a scaling policy: the limits of a group’s count, and the settings for an autoscaler.',
  run: async ({ flags, args, io }) => {
    const [prefix] = args;
    if (prefix === undefined) throw new UsageError('This command takes one argument: <scaling policy>');
    const client = createCommandClient({ flags, io });
    const policy = await withErrorPrefix('Error querying scaling policy: ', async () => {
      const { ID, Target } = await requireById(prefix, {
        list: (start) => client.get('/v1/scaling/policies', { ...client.anyNamespace, prefix: start }),
        one: 'scaling policy',
        many: 'scaling policies',
        none: `no scaling policies with prefix or ID ${goQuote(prefix)} found`,
        table: (policies) => policyTable(policies, true),
      });

      return await client.get('/v1/scaling/policy/{id}', { id: ID, namespace: Target?.['Namespace'] });
    });
    io.writeOut(formatted(flags, policy) ?? policyText(policy, flags.verbose === true));
    return 0;
  },
});

const policyTable = (policies: readonly ScalingPolicyListStub[], isVerbose: boolean): string =>
  formatColumns([
    ['ID', 'Enabled', 'Type', 'Target'],
    ...policies.map((each) => [displayId(each.ID, isVerbose), `${each.Enabled}`, each.Type, targetText(each)]),
  ]);

function policyText(policy: JobScalingPolicy, isVerbose: boolean): string {
  const basics = formatKeyValues([
    ['ID', displayId(policy.ID, isVerbose)],
    ['Enabled', `${policy.Enabled}`],
    ['Target', targetText(policy)],
    ['Min', `${policy.Min ?? 0}`],
    ['Max', `${policy.Max ?? 0}`],
  ]);
  return `${basics}\n\nPolicy:\n${encodeJson(policy.Policy ?? {}, { pretty: true })}`;
}

/** Parts of a policy's target, from the largest to the smallest. */
const PARTS = ['Namespace', 'Job', 'Group', 'Task'];

const targetText = ({ Target }: Pick<JobScalingPolicy, 'Target'>): string =>
  Object.entries(Target ?? {})
    .toSorted(([a], [b]) => PARTS.indexOf(a) - PARTS.indexOf(b))
    .map(([part, name]) => `${part}:${name}`)
    .join(',');
