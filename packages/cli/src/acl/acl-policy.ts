import { withErrorPrefix } from '@steppe/values/internal';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { formatted, OUTPUT_FLAGS } from '../shared/output-formats.js';
import { readText } from '../shared/read-input.js';
import { requireArgument } from '../shared/require-argument.js';
import { policyDetails, policyTable } from './acl-format.js';

const OF_MANAGEMENT = 'This is a management token. No individual policies are assigned.\n';

export const aclPolicyApply = defineCommand({
  flags: {
    ...CLIENT_FLAGS,
    description: { kind: 'string', usage: 'description of the policy' },
    job: { kind: 'string', value: 'job', usage: 'attach the policy to the workloads of this job; requires -namespace' },
    group: { kind: 'string', usage: 'attach it only to this group; requires -job' },
    task: { kind: 'string', usage: 'attach it only to this task; requires -group' },
  },
  takes: '<policy name> <file, or ->',
  help: 'Creates a policy, or replaces the existing one.',
  run: async ({ flags, args, io }) => {
    const [name = '', path] = args;
    if (name === '' || path === undefined) {
      throw new UsageError('This command takes two arguments: <policy name> <path>');
    }
    const { namespace = '', job = '', group = '', task = '' } = flags;
    if (job !== '' && namespace === '') throw new UsageError('-namespace is required if -job is set');
    if (group !== '' && job === '') throw new UsageError('-job is required if -group is set');
    if (task !== '' && group === '') throw new UsageError('-group is required if -task is set');
    const body = {
      Name: name,
      Description: flags.description ?? '',
      Rules: await readText(path, io),
      ...(namespace === '' ? {} : { JobACL: { Namespace: namespace, JobID: job, Group: group, Task: task } }),
    };
    await withErrorPrefix('Error writing ACL policy: ', () =>
      createCommandClient({ flags, io }).put('/v1/acl/policy/{name}', { name }, body),
    );
    io.writeOut(`Successfully wrote "${name}" ACL policy!\n`);
    return 0;
  },
});

export const aclPolicyList = defineCommand({
  flags: { ...CLIENT_FLAGS, ...OUTPUT_FLAGS },
  takes: '',
  help: 'Lists the policies that your token may read.',
  run: async ({ flags, io }) => {
    const policies = await withErrorPrefix('Error listing ACL policies: ', () =>
      createCommandClient({ flags, io }).get('/v1/acl/policies'),
    );
    const table = policies.length === 0 ? 'No policies found\n' : policyTable(policies);
    io.writeOut(formatted(flags, policies) ?? table);
    return 0;
  },
});

export const aclPolicyInfo = defineCommand({
  flags: { ...CLIENT_FLAGS, ...OUTPUT_FLAGS },
  takes: '<policy name>',
  help: 'Shows a policy with its rules.',
  run: async ({ flags, args, io }) => {
    const name = requireArgument(args, '<policy name>');
    const policy = await withErrorPrefix('Error fetching info on ACL policy: ', () =>
      createCommandClient({ flags, io }).get('/v1/acl/policy/{name}', { name }),
    );
    io.writeOut(formatted(flags, policy) ?? policyDetails(policy));
    return 0;
  },
});

export const aclPolicyDelete = defineCommand({
  flags: CLIENT_FLAGS,
  takes: '<policy name>',
  help: 'Deletes a policy. Tokens and roles that link to it lose its permissions.',
  run: async ({ flags, args, io }) => {
    const name = requireArgument(args, '<policy name>');
    await withErrorPrefix('Error deleting ACL policy: ', () =>
      createCommandClient({ flags, io }).delete('/v1/acl/policy/{name}', { name }),
    );
    io.writeOut(`Successfully deleted ${name} policy!\n`);
    return 0;
  },
});

export const aclPolicySelf = defineCommand({
  flags: { ...CLIENT_FLAGS, ...OUTPUT_FLAGS },
  takes: '',
  help: 'Lists the policies of your token.',
  run: async ({ flags, io }) => {
    const client = createCommandClient({ flags, io });
    const token = await withErrorPrefix('Error fetching self token: ', () => client.get('/v1/acl/token/self'));
    if (token.Type === 'management') {
      io.writeOut(OF_MANAGEMENT);
      return 0;
    }
    const policies =
      (await withErrorPrefix('Error fetching WI policies: ', () => client.get('/v1/acl/policy/self'))) ?? [];
    io.writeOut(formatted(flags, policies) ?? (policies.length === 0 ? 'No policies found.\n' : policyTable(policies)));
    return 0;
  },
});
