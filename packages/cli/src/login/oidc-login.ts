import type { ACLToken, ApiClient } from '@steppe/api';
import { abortable } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { oneLine } from '@steppe/values/internal';
import { randomBytes } from 'node:crypto';
import type { CliIo } from '../shared/cli-io.js';
import { Prompter } from '../shared/prompter.js';
import { callbackAddress, DEFAULT_CALLBACK, redirectUri, type CallbackAddress } from './callback-address.js';
import { CallbackListener, isInUse } from './callback-listener.js';
import type { Callback } from './callback.js';

/** Servers use the default port for etcd. The second one is fixed too, because most providers compare ports. */
const SECOND_CALLBACK = 'localhost:4650';
const MAX_PROVIDER_TEXT = 500;

interface OidcLogin {
  readonly method: string;
  /** `undefined` for the default. */
  readonly address: CallbackAddress | undefined;
  readonly isPasted: boolean;
}

interface Deps {
  readonly client: ApiClient;
  readonly io: CliIo;
  readonly signal: AbortSignal;
}

/** Sends the user to the provider, and exchanges the code with which they return for a token. */
export async function logInWithOidc(login: OidcLogin, deps: Deps): Promise<ACLToken> {
  const callback = await startCallback(login, deps.io);
  let problem: string | undefined;
  try {
    return await authorize(login, callback, deps);
  } catch (error) {
    problem = errorMessage(error);
    throw error;
  } finally {
    await callback.close(problem);
  }
}

async function authorize(login: OidcLogin, callback: Callback, { client, io, signal }: Deps): Promise<ACLToken> {
  const request = {
    AuthMethodName: login.method,
    ClientNonce: randomBytes(24).toString('hex'),
    RedirectURI: callback.redirectUri,
  };
  const { AuthURL } = await client.put('/v1/acl/oidc/auth-url', {}, request, { signal });
  // The system opens other schemes with other programs.
  if (!/^https?:\/\//i.test(AuthURL) || !URL.canParse(AuthURL))
    throw new Error('the address of the provider is not an http or https URL');
  const { href, searchParams } = new URL(AuthURL);
  const State = searchParams.get('state') ?? '';
  if (State === '') throw new Error('the address of the provider has no state');

  io.writeError(`Log in with your browser at:\n\n  ${href}\n\n`);
  const returned = callback.receive(State, signal);
  if (!login.isPasted) {
    io.writeError('Waiting for the browser. If it is on another machine, press Ctrl-C and add -paste.\n');
    io.openPage(href).catch(() => io.writeError('No browser could be started; open the address yourself.\n'));
  }
  const query = await returned;
  const answer = { State, Code: codeIn(query), Iss: query.get('iss') ?? '' };
  return client.put('/v1/acl/oidc/complete-auth', {}, { ...request, ...answer }, { signal });
}

/** @throws the error of the provider */
function codeIn(query: URLSearchParams): string {
  const [code, error, description] = ['code', 'error', 'error_description'].map((name) => query.get(name) ?? '');
  if (code && !error) return code;
  const reason = [error || 'it sent no code', description].filter(Boolean).join(': ');
  throw new Error(`the provider refused the login: ${oneLine(reason.slice(0, MAX_PROVIDER_TEXT))}`);
}

async function startCallback({ address, isPasted }: OidcLogin, io: CliIo): Promise<Callback> {
  const first = address ?? callbackAddress(DEFAULT_CALLBACK);
  if (isPasted) return new PastedCallback(first, io);
  const listener = await listenIfFree(first);
  if (listener !== undefined) return listener;
  const second = address === undefined ? await listenIfFree(callbackAddress(SECOND_CALLBACK)) : undefined;
  if (second === undefined) {
    throw new Error(
      `${first.host}:${first.port} is in use. Choose another port with -oidc-callback-addr, or add -paste, which needs none`,
    );
  }
  io.writeError(
    `${DEFAULT_CALLBACK} is in use, as on a server, so the browser returns to ${second.redirectUri}.\n` +
      'If the provider refuses that address, press Ctrl-C and add -paste.\n',
  );
  return second;
}

async function listenIfFree(address: CallbackAddress): Promise<Callback | undefined> {
  try {
    return await CallbackListener.start(address);
  } catch (error) {
    if (isInUse(error)) return undefined;
    throw error;
  }
}

/** Asks for the address at which a browser on another machine has ended, because it cannot reach a listener here. */
class PastedCallback implements Callback {
  readonly redirectUri: string;
  readonly #io: CliIo;
  readonly #prompter: Prompter;

  constructor(address: CallbackAddress, io: CliIo) {
    this.redirectUri = redirectUri(address);
    this.#io = io;
    this.#prompter = new Prompter(io);
  }

  async receive(state: string, signal: AbortSignal): Promise<URLSearchParams> {
    this.#io.writeError(`The browser then fails to load ${this.redirectUri}. Paste its whole address here:\n`);
    for (;;) {
      const line = await abortable(this.#prompter.next(), signal);
      if (line === undefined) throw new Error('the input ended without the address of this login');
      const query = URL.canParse(line) ? new URL(line).searchParams : undefined;
      if (query?.get('state') === state) return query;
      this.#io.writeError(`That is not the address of this login, which begins with ${this.redirectUri}? Try again:\n`);
    }
  }

  close(): Promise<void> {
    this.#prompter.close();
    return Promise.resolve();
  }
}
