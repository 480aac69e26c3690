import type { ACLTokenRequest, ApiClient } from '@steppe/api';
import { ifUnchanged } from '@steppe/api/internal';
import { isUuid } from '@steppe/domain';
import type { FlagTable } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { formatted, OUTPUT_FLAGS } from '../shared/output-formats.js';
import { readSecret } from '../shared/read-input.js';
import { requireArgument } from '../shared/require-argument.js';
import { tokenDetails, tokenTable } from './acl-format.js';

const RIGHTS_FLAGS = {
  name: { kind: 'string', usage: 'display name of the token' },
  type: { kind: 'string', oneOf: ['client', 'management'], usage: 'client or management; default client' },
  policy: { kind: 'strings', value: 'policy name', usage: 'name of a policy; may be repeated' },
  'role-id': { kind: 'strings', value: 'role id', usage: 'ID of a role; may be repeated' },
  'role-name': { kind: 'strings', usage: 'name of a role; may be repeated' },
} as const satisfies FlagTable;

type TokenType = ACLTokenRequest['Type'];

interface RoleFlags {
  readonly 'role-id'?: readonly string[] | undefined;
  readonly 'role-name'?: readonly string[] | undefined;
}

const rolesOf = ({ 'role-id': ids = [], 'role-name': names = [] }: RoleFlags) => [
  ...ids.map((ID) => ({ ID })),
  ...names.map((Name) => ({ Name })),
];

/** Passes any type on, so that the agent reports an invalid one. */
const tokenType = (flag: string): TokenType => flag as TokenType;

export const aclTokenCreate = defineCommand({
  flags: {
    ...CLIENT_FLAGS,
    ...OUTPUT_FLAGS,
    ...RIGHTS_FLAGS,
    global: { kind: 'bool', usage: 'make the token valid in all regions' },
    ttl: { kind: 'string', usage: 'lifetime of the token, such as 8h' },
    accessor: { kind: 'string', usage: 'import an existing token with this accessor from another cluster' },
  },
  takes: '[<with -accessor: secret file, or ->]',
  help: 'Creates a token.',
  run: async ({ flags, args, io }) => {
    const { policy: policies = [], accessor } = flags;
    const [path] = args;
    if (args.length > (accessor === undefined ? 0 : 1)) {
      throw new UsageError(`This command takes no arguments without -accessor: ${args.at(-1)}`);
    }
    const body = {
      Name: flags.name ?? '',
      Type: tokenType(flags.type ?? 'client'),
      Policies: policies,
      Roles: rolesOf(flags),
      Global: flags.global === true,
      ExpirationTTL: flags.ttl ?? '',
    };
    const client = createCommandClient({ flags, io });
    for (const name of policies) await warnUnlessKnown(client, name, (text) => io.writeError(text));
    const token =
      accessor === undefined
        ? await withErrorPrefix('Error creating token: ', () => client.put('/v1/acl/token', {}, body))
        : await upload(client, {
            ...body,
            AccessorID: accessor,
            SecretID: path === undefined ? '' : await readSecret(path, io),
          });
    io.writeOut(formatted(flags, token) ?? tokenDetails(token));
    return 0;
  },
});

async function upload(
  client: ApiClient,
  body: ACLTokenRequest & { readonly AccessorID: string; readonly SecretID: string },
) {
  if (!isUuid(body.AccessorID)) throw new UsageError(`-accessor must be a UUID, got ${body.AccessorID}`);
  if (!isUuid(body.SecretID)) throw new UsageError('The secret must be a UUID, from a file or from standard input (-)');
  return withErrorPrefix('Error uploading token: ', () =>
    client.put('/v1/acl/token/{accessor}', { accessor: body.AccessorID }, body),
  );
}

/** Warns about an unknown policy. It may be created later, but is often a typing error. */
async function warnUnlessKnown(client: ApiClient, name: string, warn: (text: string) => void): Promise<void> {
  try {
    await client.get('/v1/acl/policy/{name}', { name });
  } catch {
    warn(`Warning: policy ${JSON.stringify(name)} cannot be read; it grants nothing until it exists\n`);
  }
}

export const aclTokenUpdate = defineCommand({
  flags: { ...CLIENT_FLAGS, ...OUTPUT_FLAGS, ...RIGHTS_FLAGS },
  takes: '<accessor id>',
  help: 'Updates a token. The given policies and roles replace the existing ones.',
  run: async ({ flags, args, io }) => {
    const accessor = requireArgument(args, '<accessor id>');
    const client = createCommandClient({ flags, io });
    const known = await withErrorPrefix('Error fetching token: ', () =>
      client.get('/v1/acl/token/{accessor}', { accessor }),
    );
    const roles = rolesOf(flags);
    const body = {
      ...known,
      ...(flags.name === undefined ? {} : { Name: flags.name }),
      ...(flags.type === undefined ? {} : { Type: tokenType(flags.type) }),
      ...(flags.policy === undefined ? {} : { Policies: flags.policy }),
      ...(roles.length === 0 ? {} : { Roles: roles }),
    };
    const token = await withErrorPrefix('Error updating token: ', () =>
      client.put('/v1/acl/token/{accessor}', { accessor, ...ifUnchanged(known) }, body),
    );
    io.writeOut(formatted(flags, token) ?? tokenDetails(token));
    return 0;
  },
});

export const aclTokenInfo = defineCommand({
  flags: { ...CLIENT_FLAGS, ...OUTPUT_FLAGS },
  takes: '<accessor id>',
  help: 'Shows a token, including its secret.',
  run: async ({ flags, args, io }) => {
    const accessor = requireArgument(args, '<accessor id>');
    const token = await withErrorPrefix('Error fetching token: ', () =>
      createCommandClient({ flags, io }).get('/v1/acl/token/{accessor}', { accessor }),
    );
    io.writeOut(formatted(flags, token) ?? tokenDetails(token));
    return 0;
  },
});

export const aclTokenDelete = defineCommand({
  flags: CLIENT_FLAGS,
  takes: '<accessor id>',
  help: 'Deletes a token. Requests that use it are denied from then on.',
  run: async ({ flags, args, io }) => {
    const accessor = requireArgument(args, '<accessor id>');
    await withErrorPrefix('Error deleting token: ', () =>
      createCommandClient({ flags, io }).delete('/v1/acl/token/{accessor}', { accessor }),
    );
    io.writeOut(`Token ${accessor} successfully deleted\n`);
    return 0;
  },
});

export const aclTokenList = defineCommand({
  flags: { ...CLIENT_FLAGS, ...OUTPUT_FLAGS },
  takes: '',
  help: 'Lists all tokens, without their secrets.',
  run: async ({ flags, io }) => {
    const tokens = await withErrorPrefix('Error listing tokens: ', () =>
      createCommandClient({ flags, io }).get('/v1/acl/tokens'),
    );
    io.writeOut(formatted(flags, tokens) ?? tokenTable(tokens, Date.now()));
    return 0;
  },
});

export const aclTokenSelf = defineCommand({
  flags: { ...CLIENT_FLAGS, ...OUTPUT_FLAGS },
  takes: '',
  help: 'Shows the token that the request uses.',
  run: async ({ flags, io }) => {
    const client = createCommandClient({ flags, io });
    if (!client.hasToken) throw new Error('No token present in the environment or set via the CLI flag');
    const token = await withErrorPrefix('Error fetching self token: ', () => client.get('/v1/acl/token/self'));
    io.writeOut(formatted(flags, token) ?? tokenDetails(token));
    return 0;
  },
});
