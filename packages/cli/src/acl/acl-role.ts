import { ifUnchanged } from '@steppe/api/internal';
import type { FlagTable } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { formatted, OUTPUT_FLAGS } from '../shared/output-formats.js';
import { requireArgument } from '../shared/require-argument.js';
import { roleDetails, roleTable } from './acl-format.js';

const ROLE_FLAGS = {
  ...CLIENT_FLAGS,
  ...OUTPUT_FLAGS,
  name: { kind: 'string', usage: 'name of the role; must be unique' },
  description: { kind: 'string', usage: 'description of the role' },
  policy: { kind: 'strings', value: 'policy name', usage: 'name of a policy; may be repeated' },
} as const satisfies FlagTable;

const links = (names: readonly string[]) => names.map((Name) => ({ Name }));

export const aclRoleCreate = defineCommand({
  flags: ROLE_FLAGS,
  takes: '',
  help: 'Creates a role: a set of policies that tokens can refer to.',
  run: async ({ flags, io }) => {
    const { name = '', description = '', policy = [] } = flags;
    if (name === '') throw new UsageError('ACL role name must be specified using the -name flag');
    if (policy.length === 0) throw new UsageError('At least one policy name must be specified using the -policy flag');
    const role = await withErrorPrefix('Error creating ACL role: ', () =>
      createCommandClient({ flags, io }).put(
        '/v1/acl/role',
        {},
        { Name: name, Description: description, Policies: links(policy) },
      ),
    );
    io.writeOut(formatted(flags, role) ?? roleDetails(role));
    return 0;
  },
});

export const aclRoleUpdate = defineCommand({
  flags: {
    ...ROLE_FLAGS,
    'no-merge': { kind: 'bool', usage: 'replace the role’s policies instead of adding to them' },
  },
  takes: '<role id>',
  help: 'Updates a role. Adds policies to the existing ones unless -no-merge is given.',
  run: async ({ flags, args, io }) => {
    const id = requireArgument(args, '<role id>');
    const client = createCommandClient({ flags, io });
    const known = await withErrorPrefix('Error reading ACL role: ', () => client.get('/v1/acl/role/{id}', { id }));
    const { name, description, policy = [], 'no-merge': isReplacing = false } = flags;
    if (isReplacing && name === undefined) {
      throw new UsageError('ACL role name must be specified using the -name flag when using the -no-merge flag');
    }
    if (isReplacing && policy.length === 0) {
      throw new UsageError(
        'At least one policy name must be specified using the -policy flag when using the -no-merge flag',
      );
    }
    const kept = isReplacing ? [] : (known.Policies ?? []).map(({ Name }) => Name);
    const body = {
      ID: known.ID,
      Name: name ?? known.Name,
      Description: description ?? (isReplacing ? '' : known.Description),
      Policies: links([...new Set([...kept, ...policy])]),
    };
    const role = await withErrorPrefix('Error updating ACL role: ', () =>
      client.put('/v1/acl/role/{id}', { id, ...ifUnchanged(known) }, body),
    );
    io.writeOut(formatted(flags, role) ?? roleDetails(role));
    return 0;
  },
});

export const aclRoleInfo = defineCommand({
  flags: { ...CLIENT_FLAGS, ...OUTPUT_FLAGS, 'by-name': { kind: 'bool', usage: 'the argument is the role’s name' } },
  takes: '<role id or name>',
  help: 'Shows a role.',
  run: async ({ flags, args, io }) => {
    const id = requireArgument(args, '<role id>');
    const role = await withErrorPrefix('Error reading ACL role: ', () => {
      const client = createCommandClient({ flags, io });
      return flags['by-name'] === true
        ? client.get('/v1/acl/role/name/{name}', { name: id })
        : client.get('/v1/acl/role/{id}', { id });
    });
    io.writeOut(formatted(flags, role) ?? roleDetails(role));
    return 0;
  },
});

export const aclRoleList = defineCommand({
  flags: { ...CLIENT_FLAGS, ...OUTPUT_FLAGS },
  takes: '',
  help: 'Lists the roles that your token may read.',
  run: async ({ flags, io }) => {
    const roles = await withErrorPrefix('Error listing ACL roles: ', () =>
      createCommandClient({ flags, io }).get('/v1/acl/roles'),
    );
    io.writeOut(formatted(flags, roles) ?? roleTable(roles));
    return 0;
  },
});

export const aclRoleDelete = defineCommand({
  flags: CLIENT_FLAGS,
  takes: '<role id>',
  help: 'Deletes a role. Tokens that refer to it lose its permissions.',
  run: async ({ flags, args, io }) => {
    const id = requireArgument(args, '<role id>');
    await withErrorPrefix('Error deleting ACL role: ', () =>
      createCommandClient({ flags, io }).delete('/v1/acl/role/{id}', { id }),
    );
    io.writeOut(`ACL role ${id} successfully deleted\n`);
    return 0;
  },
});
