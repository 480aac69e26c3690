import { DEFAULT_REGISTRY, type ImageName } from '@steppe/domain/internal';
import { jsonObject, lenient, tryDecodeJson } from '@steppe/domain/decoding/internal';
import { errorMessage } from '@steppe/values';
import type * as v from 'valibot';
import { containersError } from '../errors.js';
import type { PluginSettings } from '../settings/plugin-settings.js';
import type { TaskSettings } from '../settings/task-settings.js';

/** Credentials for a registry. */
export interface Credentials {
  readonly username?: string;
  readonly password?: string;
  /** Sent instead of a password if the registry has issued one. */
  readonly identitytoken?: string;
}

export interface CredentialSources {
  readonly readFile: (path: string) => Promise<string>;
  /** Runs a program with a string as its stdin, and returns its stdout. The message of a failure includes that. */
  readonly run: (program: string, args: readonly string[], input: string) => Promise<string>;
}

/** Name under which `docker login` stores credentials for the default registry. */
const DEFAULT_INDEX = 'https://index.docker.io/v1/';
/** What helpers print, with a failing exit code, if they have no entry for a registry. */
const NO_ENTRY = 'credentials not found in native keychain';

const LOGIN = lenient.object({
  auth: lenient.text,
  username: lenient.text,
  password: lenient.text,
  identitytoken: lenient.text,
});
type Login = v.InferOutput<typeof LOGIN>;

const DOCKER_CONFIG = jsonObject({
  auths: lenient.map(LOGIN),
  credHelpers: lenient.map(lenient.text),
  credsStore: lenient.text,
});
const HELPER_REPLY = jsonObject({ Username: lenient.text, Secret: lenient.text });

/**
 * Finds credentials for an image: in the task's settings, in the file of the plugin's settings, or with its helper.
 * @returns `undefined` if no source has any. Rejects with IMAGE_UNAVAILABLE if a source fails.
 */
export async function findCredentials(
  name: ImageName,
  { auth }: Pick<TaskSettings, 'auth'>,
  plugin: PluginSettings['auth'],
  sources: CredentialSources,
): Promise<Credentials | undefined> {
  const { username, password, serverAddress } = auth;
  if ([username, password, serverAddress].some((text) => text !== '')) return { username, password };
  const key = name.registry === DEFAULT_REGISTRY ? DEFAULT_INDEX : name.registry;
  try {
    const found = plugin.config === '' ? undefined : await readFromFile(plugin.config, key, sources);
    if (found !== undefined) return found;
    return plugin.helper === '' ? undefined : await askHelper(plugin.helper, key, sources);
  } catch (error) {
    throw containersError(
      { code: 'IMAGE_UNAVAILABLE', image: name.repository },
      `Failed to find docker auth for repo ${JSON.stringify(name.repository)}: ${errorMessage(error)}`,
    );
  }
}

/**
 * Encodes credentials for the `X-Registry-Auth` header: base64url, but with padding. Engines reject or ignore
 * credentials without it.
 */
export const authHeader = (credentials: Credentials | undefined): string =>
  credentials === undefined
    ? ''
    : Buffer.from(JSON.stringify(credentials)).toString('base64').replaceAll('+', '-').replaceAll('/', '_');

/** Reads a file in the format of Docker's `config.json`. */
async function readFromFile(path: string, key: string, sources: CredentialSources): Promise<Credentials | undefined> {
  const content = tryDecodeJson(DOCKER_CONFIG, await sources.readFile(path));
  if (content === undefined) throw new Error(`${path} is not a JSON object`);
  const entry = entryOf(content.auths, key);
  const stored = entry === undefined ? undefined : storedCredentials(entry);
  if (stored !== undefined) return stored;
  const helper = content.credHelpers[hostOf(key)] || content.credsStore;
  return helper === '' ? undefined : askHelper(helper, key, sources);
}

/** Old files name registries by URL. */
const entryOf = (auths: Readonly<Record<string, Login>>, key: string): Login | undefined =>
  auths[key] ?? Object.entries(auths).find(([name]) => hostOf(name) === hostOf(key))?.[1];

const hostOf = (key: string): string => key.replace(/^https?:\/\//, '').replace(/\/.*/s, '');

function storedCredentials(entry: Login): Credentials | undefined {
  const { identitytoken } = entry;
  const [user = '', ...rest] = Buffer.from(entry.auth, 'base64').toString('utf8').split(':');
  const username = user || entry.username;
  const password = rest.join(':').replace(/(?<!\0)\0+$/, '') || entry.password;
  if (identitytoken !== '') return { username, identitytoken };
  return username === '' && password === '' ? undefined : { username, password };
}

async function askHelper(helper: string, key: string, { run }: CredentialSources): Promise<Credentials | undefined> {
  const program = `docker-credential-${helper}`;
  const output = await run(program, ['get'], key.startsWith('https://') ? key : hostOf(key)).catch((error: unknown) => {
    if (errorMessage(error).includes(NO_ENTRY)) return '';
    throw error;
  });
  if (['', NO_ENTRY].includes(output.trim())) return undefined;
  const answer = tryDecodeJson(HELPER_REPLY, output);
  if (answer === undefined) throw new Error(`${program} did not answer with a JSON object`);
  const { Username: username, Secret: secret } = answer;
  // Helpers mark tokens with this name.
  if (username === '<token>') return { identitytoken: secret };
  return username === '' && secret === '' ? undefined : { username, password: secret };
}
