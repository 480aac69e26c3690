import { decodeValue, jsonObject, lenient } from '@steppe/domain/decoding/internal';
import type { StoreRequest } from '@steppe/extension/internal';
import { compareBytes } from '@steppe/values';
import * as v from 'valibot';
import { isOutage, VaultRefusal, type JsonObject, type VaultApi, type VaultRequest } from '../connection/vault-api.js';
import type { Life } from './schedule.js';
import { decodeRenewal, decodeResponse, noValid, type Lease, type SecretResponse } from './secret-response.js';

export const ENGINES = ['kv1', 'kv2', 'other'] as const;
/** The secrets engine of a path; `other` also if Vault does not tell. */
type Engine = (typeof ENGINES)[number];

export interface Fetched {
  /** What templates get: the response, or the names of a list. */
  readonly json: JsonObject | readonly string[];
  readonly response: SecretResponse;
  readonly engine: Engine;
}

export class NoSuchSecret extends VaultRefusal {
  constructor(path: string) {
    super(404, `no secret exists at ${path}`);
  }
}

type Access = Pick<VaultRequest, 'token' | 'signal'>;

interface Mount {
  readonly engine: Engine;
  /** With a trailing slash. */
  readonly path: string;
}

const MOUNT_REPLY = v.object({
  data: v.object({ path: v.string(), type: lenient.text, options: lenient.object({ version: lenient.text }) }),
});
const LIST_REPLY = v.object({ data: jsonObject({ keys: v.nullish(v.array(v.string()), []) }) });

const UNKNOWN_MOUNT: Mount = { engine: 'other', path: '' };
const NO_SECRET: SecretResponse = { data: undefined, lease: undefined, durationMs: 0 };

/** While a secret stays missing or denied, its mount is looked up again after this many attempts. */
const REFUSALS_PER_LOOKUP = 8;
/** Some of these endpoints reply with bare values instead of a secret. */
const BARE_ENDPOINT = /(?:^|\/)(?:sys|\.well-known)\//;

/**
 * Fetches one secret again and again. Its mount is looked up once for each token, and again when the secret is gone,
 * because an upgrade of KV to version 2 changes its paths.
 */
export class SecretFetcher {
  readonly #api: VaultApi;
  readonly #request: StoreRequest;
  #known: { readonly mount: Mount; readonly token: string | undefined } | undefined;
  /** Until the next look-up. */
  #refusalsLeft = 0;

  constructor(api: VaultApi, request: StoreRequest) {
    this.#api = api;
    this.#request = request;
  }

  /** @throws as {@link VaultApi.send}, and NoSuchSecret */
  async fetch(access: Access): Promise<Fetched> {
    const fetched = await fetchSecret(this.#api, this.#request, access, (path) => this.#findMount(path, access)).catch(
      (error: unknown) => {
        if (!isOutage(error)) this.#refusalsLeft -= 1;
        throw error;
      },
    );
    // A list at an outdated path is empty, which must not reach a template.
    const isEmpty = Array.isArray(fetched.json) && fetched.json.length === 0;
    const isInDoubt = isEmpty && this.#refusalsLeft < REFUSALS_PER_LOOKUP;
    this.#refusalsLeft = isEmpty ? 0 : 1;
    return isInDoubt ? this.fetch(access) : fetched;
  }

  async #findMount(path: string, access: Access): Promise<Mount> {
    if (this.#known === undefined || this.#known.token !== access.token || this.#refusalsLeft <= 0) {
      this.#known = { mount: await fetchMount(this.#api, path, access), token: access.token };
      this.#refusalsLeft = REFUSALS_PER_LOOKUP;
    }
    return this.#known.mount;
  }
}

async function fetchSecret(
  api: VaultApi,
  request: StoreRequest,
  access: Access,
  findMount: (path: string) => Promise<Mount>,
): Promise<Fetched> {
  const { operation, values } = request;
  const [encoded = '', ...search] = request.path.split('?');
  // Nomad: only the path of a list is not a URL.
  const given = operation === 'list' ? encoded : decodePath(encoded);
  const query = Object.fromEntries(new URLSearchParams(search.join('?')));
  const mount = operation === 'issue' ? UNKNOWN_MOUNT : await findMount(given);
  const { engine } = mount;
  const path = engine === 'kv2' ? versionedPath(given, mount.path, operation) : given;
  if (operation === 'list') {
    const json = await unlessAbsent(api.send({ ...access, method: 'GET', path, query: { ...query, list: 'true' } }));
    return { json: json === undefined ? [] : namesIn(json), response: NO_SECRET, engine };
  }
  if (operation === 'read') {
    const reply = await unlessAbsent(api.send({ ...access, method: 'GET', path, query }));
    if (reply === undefined || Object.keys(reply).length === 0) throw new NoSuchSecret(request.path);
    const isBare = engine === 'other' && BARE_ENDPOINT.test(path) && !('data' in reply);
    const json = isBare ? { data: reply } : reply;
    const response = decodeResponse(json);
    if (response.data === undefined && response.lease === undefined) throw new Error(noValid('data'));
    return { json, response, engine };
  }
  const isVersion = engine === 'kv2' && `${path}/`.startsWith(`${mount.path}data/`);
  const json = await api.send({ ...access, method: 'PUT', path, query, body: isVersion ? { data: values } : values });
  const response = decodeResponse(json);
  if (operation === 'issue' && typeof response.data?.['certificate'] !== 'string') {
    throw new VaultRefusal(400, `${given} has not returned a certificate`);
  }
  return { json, response, engine };
}

/** @throws as {@link VaultApi.send} */
export async function renewLease(api: VaultApi, { kind, id }: Lease, access: Access): Promise<Life> {
  const request =
    kind === 'token'
      ? { path: 'auth/token/renew-self', body: { increment: 0 }, token: id }
      : { path: 'sys/leases/renew', body: { increment: 0, lease_id: id } };
  return decodeRenewal(await api.send({ ...access, ...request, method: 'PUT', lane: 'lease' }), kind);
}

async function fetchMount(api: VaultApi, path: string, access: Access): Promise<Mount> {
  try {
    const reply = await api.send({ ...access, method: 'GET', path: `sys/internal/ui/mounts/${path}` });
    const { data } = decodeValue(MOUNT_REPLY, reply, { describe: () => noValid('data') });
    if (data.type !== 'kv' && data.type !== 'generic') return UNKNOWN_MOUNT;
    // The path may begin with a namespace, which the name of the mount lacks.
    const at = `/${path}/`.indexOf(`/${data.path}`);
    if (at === -1) return UNKNOWN_MOUNT;
    return { engine: data.options.version === '2' ? 'kv2' : 'kv1', path: path.slice(0, at) + data.path };
  } catch (error) {
    if (isOutage(error)) throw error;
    // The request itself gets the more telling refusal.
    return UNKNOWN_MOUNT;
  }
}

/** A path that is not validly encoded, such as `100%`, is taken as it is. */
function decodePath(path: string): string {
  try {
    return decodeURIComponent(path);
  } catch {
    return path;
  }
}

/** Inserts the part of the API that KV version 2 needs after its mount, unless the path has one. */
function versionedPath(path: string, mount: string, operation: StoreRequest['operation']): string {
  const rest = path.slice(mount.length);
  const isComplete = operation === 'list' ? /^metadata(\/|$)/ : /^(data|metadata|subkeys)\//;
  if (isComplete.test(rest)) return path;
  return `${mount}${operation === 'list' ? 'metadata' : 'data'}${rest === '' ? '' : `/${rest}`}`;
}

const unlessAbsent = (sent: Promise<JsonObject>): Promise<JsonObject | undefined> =>
  sent.catch((error: unknown) => {
    if (error instanceof VaultRefusal && error.status === 404) return undefined;
    throw error;
  });

const namesIn = (json: JsonObject): readonly string[] =>
  decodeValue(LIST_REPLY, json, { describe: () => noValid('keys') }).data.keys.toSorted(compareBytes);
