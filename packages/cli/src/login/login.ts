import type { ACLAuthMethodListStub, ACLToken, ApiClient } from '@steppe/api';
import { SystemClock } from '@steppe/runtime';
import { withDeadline } from '@steppe/runtime/internal';
import type { FlagTable, FlagValues } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { tokenDetails } from '../acl/acl-format.js';
import type { CliIo } from '../shared/cli-io.js';
import { CLIENT_FLAGS, connectionOf, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { positiveDuration } from '../shared/duration-flag.js';
import { formatted, OUTPUT_FLAGS } from '../shared/output-formats.js';
import { readSecret } from '../shared/read-input.js';
import { untilInterrupted } from '../shared/until-interrupted.js';
import { callbackAddress, DEFAULT_CALLBACK } from './callback-address.js';
import { logInWithOidc } from './oidc-login.js';

const FLAGS = {
  ...CLIENT_FLAGS,
  ...OUTPUT_FLAGS,
  method: { kind: 'string', usage: 'name of the auth method; not needed for the default one' },
  'login-token': { kind: 'string', usage: 'the JWT for a JWT method; @FILE reads a file, and - standard input' },
  'oidc-callback-addr': {
    kind: 'string',
    usage: `host and port to which the browser returns; default ${DEFAULT_CALLBACK}`,
  },
  paste: { kind: 'bool', usage: 'for a browser on another machine: ask for the address to which it returns' },
  timeout: { kind: 'string', usage: 'how long to wait for the login; default 10m' },
  save: { kind: 'bool', usage: 'put the token into the saved connection, for later commands' },
  type: { kind: 'string', usage: 'deprecated and ignored' },
} as const satisfies FlagTable;

type Flags = FlagValues<typeof FLAGS>;
type Method = Pick<ACLAuthMethodListStub, 'Name' | 'Type'>;

const FAILED = 'Error performing login: ';

export const login = defineCommand({
  flags: FLAGS,
  takes: '',
  help: 'Logs in with an auth method, in a browser (OIDC) or with a JWT, and prints the new ACL token.',
  run: async ({ flags, io }) => {
    // Mistakes must show before the user has gone through a login.
    if (flags.json === true) formatted(flags, {});
    const { timeout = '10m' } = flags;
    const timeoutMs = Math.ceil(positiveDuration('-timeout', timeout) / 1e6);
    const save =
      flags.save === true ? (await import('./save-token.js')).tokenSaver(connectionOf({ flags, io }), io) : undefined;

    const client = createCommandClient({ flags, io });
    const method = await findMethod(client, flags.method ?? '');
    // A program that passes a JWT would wait for a browser.
    if (method.Type === 'OIDC' && flags['login-token'] !== undefined)
      throw new UsageError(
        `-login-token needs a JWT method, but ${method.Name} has the type OIDC; choose one with -method`,
      );
    warnAboutUnusedFlags(method, flags, io);
    const logIn = await prepareLogin(method, client, { flags, io });
    const token = await withErrorPrefix(FAILED, () => logInWithDeadline(logIn, { timeout, timeoutMs }, io));

    const isSaved = save?.(token.SecretID ?? '', method.Name);
    const details = tokenDetails(isSaved === true ? { ...token, SecretID: '<saved>' } : token);
    io.writeOut(
      formatted(flags, token) ?? `Successfully logged in via ${method.Type} and ${method.Name}\n\n${details}`,
    );
    return isSaved === false ? 1 : 0;
  },
});

/** @param name - empty for the default method */
async function findMethod(client: ApiClient, name: string): Promise<Method> {
  const methods = await withErrorPrefix('Error listing ACL auth methods: ', () => client.get('/v1/acl/auth-methods'));
  const method = methods.find(({ Name, Default }) => (name === '' ? Default : Name === name));
  if (method !== undefined) return method;
  const problem =
    name === ''
      ? 'Must specify an auth method name, no default found'
      : `Error: method ${name} not found in the state store. `;
  const choices = methods.map(({ Name, Type }) => `${Name} (${Type})`).join(', ');
  throw new Error(choices === '' ? problem : `${problem}\nChoose one with -method: ${choices}`);
}

function warnAboutUnusedFlags({ Name, Type }: Method, flags: Flags, io: CliIo): void {
  if (flags.type !== undefined) io.writeError('Warning: -type is deprecated and ignored\n');
  const unused = Type === 'OIDC' ? [] : (['oidc-callback-addr', 'paste'] as const);
  for (const flag of unused.filter((each) => flags[each] !== undefined))
    io.writeError(`Warning: -${flag} is ignored, because ${Name} has the type ${Type}\n`);
}

type Login = (signal: AbortSignal) => Promise<ACLToken>;

async function prepareLogin(
  { Name, Type }: Method,
  client: ApiClient,
  { flags, io }: { readonly flags: Flags; readonly io: CliIo },
): Promise<Login> {
  if (Type === 'OIDC') {
    const given = flags['oidc-callback-addr'];
    const address = given === undefined ? undefined : callbackAddress(given);
    return (signal) => logInWithOidc({ method: Name, address, isPasted: flags.paste === true }, { client, io, signal });
  }
  const text = flags['login-token'] ?? '';
  const LoginToken = /^(?:-$|@.)/.test(text) ? await readSecret(text.replace(/^@/, ''), io) : text;
  if (LoginToken === '') throw new Error('You need to provide a login token.');
  return (signal) => client.put('/v1/acl/login', {}, { AuthMethodName: Name, LoginToken }, { signal });
}

async function logInWithDeadline(
  logIn: Login,
  { timeout, timeoutMs }: { readonly timeout: string; readonly timeoutMs: number },
  io: CliIo,
): Promise<ACLToken> {
  const token = await untilInterrupted(io, (interrupt) =>
    withDeadline({ clock: new SystemClock(), timeoutMs, signals: [interrupt] }, (signal, scope) =>
      logIn(signal).catch((error: unknown) => {
        throw scope.isExpired ? new Error(`the login was not completed within ${timeout}`, { cause: error }) : error;
      }),
    ),
  );
  if (token === undefined) throw new Error('interrupted');
  return token;
}
