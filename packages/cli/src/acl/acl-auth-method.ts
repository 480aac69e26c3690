import type { ACLAuthMethodRequest } from '@steppe/api';
import { jsonSyntaxProblem } from '@steppe/domain/internal';
import type { FlagTable, FlagValues } from '@steppe/values';
import { isObject, withErrorPrefix } from '@steppe/values/internal';
import type { CliIo } from '../shared/cli-io.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { formatted, OUTPUT_FLAGS } from '../shared/output-formats.js';
import { readText } from '../shared/read-input.js';
import { requireArgument } from '../shared/require-argument.js';
import { methodDetails, methodTable, warningLines } from './auth-method-format.js';

const METHOD_FLAGS = {
  type: { kind: 'string', usage: 'JWT or OIDC' },
  'token-locality': { kind: 'string', usage: 'local for tokens of one region, or global' },
  'max-token-ttl': { kind: 'string', value: 'duration', usage: 'lifetime of the tokens' },
  'token-name-format': { kind: 'string', usage: 'name of the tokens, which may contain ${value.NAME}' },
  default: { kind: 'bool', usage: 'use this method for logins that name none' },
  config: {
    kind: 'string',
    usage: 'the configuration as JSON, @FILE to read it from a file, or - from standard input',
  },
} as const satisfies FlagTable;

type Settings = Omit<ACLAuthMethodRequest, 'Name'>;

const BAD_LOCALITY = "Token locality must be set to either 'local' or 'global'";
const BAD_TYPE = "ACL auth method type must be set to 'OIDC' or 'JWT'";

export const aclAuthMethodCreate = defineCommand({
  flags: {
    ...CLIENT_FLAGS,
    ...OUTPUT_FLAGS,
    name: { kind: 'string', usage: 'name of the auth method' },
    ...METHOD_FLAGS,
  },
  takes: '',
  help: 'Creates an auth method: an identity provider whose users can log in. Changes the method if it exists.',
  run: async ({ flags, io }) => {
    const { name = '' } = flags;
    if (name === '') throw new UsageError('ACL auth method name must be specified using the -name flag');
    if (flags['token-locality'] === undefined) throw new UsageError(BAD_LOCALITY);
    if (flags['max-token-ttl'] === undefined) {
      throw new UsageError('The lifetime of tokens must be specified using the -max-token-ttl flag');
    }
    if (flags.type === undefined) throw new UsageError(BAD_TYPE);
    if (flags.config === undefined) throw new UsageError('Must provide ACL auth method config in JSON format');
    const body = { Name: name, ...(await readSettings(flags, io)) };
    const method = await withErrorPrefix('Error creating ACL auth method: ', () =>
      createCommandClient({ flags, io }).put('/v1/acl/auth-method', {}, body),
    );
    io.writeOut(formatted(flags, method) ?? methodDetails(method));
    io.writeError(warningLines(method));
    return 0;
  },
});

export const aclAuthMethodUpdate = defineCommand({
  flags: { ...CLIENT_FLAGS, ...OUTPUT_FLAGS, ...METHOD_FLAGS },
  takes: '<auth method name>',
  help: 'Updates the given settings of an auth method. -config replaces the whole configuration.',
  run: async ({ flags, args, io }) => {
    const name = requireArgument(args, '<auth method name>');
    const settings = await readSettings(flags, io);
    if (Object.keys(settings).length === 0) {
      throw new UsageError('Please provide at least one flag to update the ACL auth method');
    }
    const client = createCommandClient({ flags, io });
    // The update would create an unknown method.
    await withErrorPrefix('Error reading ACL auth method: ', () => client.get('/v1/acl/auth-method/{name}', { name }));
    const method = await withErrorPrefix('Error updating ACL auth method: ', () =>
      client.put('/v1/acl/auth-method/{name}', { name }, { Name: name, ...settings }),
    );
    io.writeOut(formatted(flags, method) ?? methodDetails(method));
    io.writeError(warningLines(method));
    return 0;
  },
});

export const aclAuthMethodInfo = defineCommand({
  flags: { ...CLIENT_FLAGS, ...OUTPUT_FLAGS },
  takes: '<auth method name>',
  help: 'Shows an auth method, without its secrets.',
  run: async ({ flags, args, io }) => {
    const name = requireArgument(args, '<auth method name>');
    const method = await withErrorPrefix('Error reading ACL auth method: ', () =>
      createCommandClient({ flags, io }).get('/v1/acl/auth-method/{name}', { name }),
    );
    io.writeOut(formatted(flags, method) ?? methodDetails(method));
    return 0;
  },
});

export const aclAuthMethodList = defineCommand({
  flags: { ...CLIENT_FLAGS, ...OUTPUT_FLAGS },
  takes: '',
  help: 'Lists the auth methods. Needs no token.',
  run: async ({ flags, io }) => {
    const methods = await withErrorPrefix('Error listing ACL auth methods: ', () =>
      createCommandClient({ flags, io }).get('/v1/acl/auth-methods'),
    );
    io.writeOut(formatted(flags, methods) ?? methodTable(methods));
    return 0;
  },
});

export const aclAuthMethodDelete = defineCommand({
  flags: CLIENT_FLAGS,
  takes: '<auth method name>',
  help: 'Deletes an auth method and the tokens that it has issued.',
  run: async ({ flags, args, io }) => {
    const name = requireArgument(args, '<auth method name>');
    await withErrorPrefix('Error deleting ACL auth method: ', () =>
      createCommandClient({ flags, io }).delete('/v1/acl/auth-method/{name}', { name }),
    );
    io.writeOut(`ACL auth method ${name} successfully deleted\n`);
    return 0;
  },
});

/** The fields whose flags are given. @throws UsageError */
async function readSettings(flags: FlagValues<typeof METHOD_FLAGS>, io: CliIo): Promise<Settings> {
  const { 'token-locality': locality, 'max-token-ttl': ttl, 'token-name-format': format, config } = flags;
  const type = flags.type?.toUpperCase();
  if (locality !== undefined && locality !== 'local' && locality !== 'global') throw new UsageError(BAD_LOCALITY);
  if (type !== undefined && type !== 'JWT' && type !== 'OIDC') throw new UsageError(BAD_TYPE);
  return {
    ...(type !== undefined && { Type: type }),
    ...(locality !== undefined && { TokenLocality: locality }),
    ...(ttl !== undefined && { MaxTokenTTL: ttl }),
    ...(format !== undefined && { TokenNameFormat: format }),
    ...(flags.default !== undefined && { Default: flags.default }),
    ...(config !== undefined && { Config: await readConfig(config, io) }),
  };
}

/** The servers check the fields. No error quotes the text, which may contain secrets. @throws UsageError */
async function readConfig(flag: string, io: CliIo): Promise<object> {
  const text = flag === '-' || flag.startsWith('@') ? await readText(flag.replace(/^@/, ''), io) : flag;
  let config: unknown;
  try {
    config = JSON.parse(text);
  } catch {
    const hint = text === flag && !text.trimStart().startsWith('{') ? '; write -config=@FILE to read a file' : '';
    throw new UsageError(`Unable to parse config: ${jsonSyntaxProblem(text) ?? 'invalid JSON'}${hint}`);
  }
  if (isObject(config)) return config;
  throw new UsageError('Unable to parse config: it must be a JSON object');
}
