import { isSecretName, redactUrlCredentials } from '@steppe/domain';
import { formatGoDuration, msToNanoseconds } from '@steppe/values';
import { formatDurationMs, REDACTED } from '@steppe/values/internal';
import { redactJoinEntry } from '../join/join-secrets.js';
import { AGENT_SCHEMA, type AgentConfig } from '../schema/agent-schema.js';
import { defaultOf, fieldName, type Block, type Field, type FreeField, type FreeForm } from '../schema/field.js';
import { isDeepStrictEqual } from 'node:util';
import { VAULT_IDENTITY_SETTINGS, vaultIdentitySettings } from '../schema/vault-identity-settings.js';
import { introductionEnforcement } from '../validate/client-introduction.js';

/** Words that Go names write in capitals. */
const INITIALISMS = new Set([
  'acl',
  'api',
  'ca',
  'cidr',
  'cni',
  'csi',
  'gc',
  'http',
  'https',
  'id',
  'mb',
  'oidc',
  'rpc',
  'tls',
  'ttl',
  'ui',
  'url',
  'uuid',
]);

/** Lists that may hold queries for servers, if only by mistake. */
const SERVER_LISTS: ReadonlySet<string> = new Set(['retry_join', 'start_join', 'servers']);

type Wire = Readonly<Record<string, unknown>>;
type Settings = Readonly<Record<string, unknown>>;

/** Version information of the program, shown in the `Version` field of the configuration. */
export interface VersionWire {
  readonly version: string;
  readonly metadata: string;
  /** The commit of the build; default `''`. */
  readonly revision?: string;
}

/**
 * Encodes the configuration for `GET /v1/agent/self`: Go field names, and secrets that are set redacted, including those in
 * free-form settings (by name) and in URLs.
 */
export function encodeAgentConfig(config: AgentConfig, build: VersionWire): Wire {
  const { version, metadata, revision = '' } = build;
  const clientIntroduction = { ...config.server.clientIntroduction, enforcement: introductionEnforcement(config) };
  const encoded = encodeBlock({ ...config, server: { ...config.server, clientIntroduction } }, AGENT_SCHEMA);
  const logFile = config.logFile;
  return {
    ...encoded,
    Client: {
      ...(encoded['Client'] as object),
      Fingerprinters: config.client.fingerprint ?? [],
      HostVolumes: config.client.hostVolume.map(({ name, path, readOnly }) => ({
        // Only volumes that were created through the API have an id.
        ID: '',
        Name: name,
        Path: path,
        ReadOnly: readOnly,
      })),
      LogFile: logFile,
    },
    ConfigPaths: config.files.length === 0 ? null : config.files,
    DevMode: config.devMode,
    Files: config.files.length === 0 ? null : config.files,
    KEKProviders:
      config.keyring.length === 0
        ? null
        : config.keyring.map(({ name, active }) => ({ Active: active, Name: name, Provider: name })),
    Plugins: config.plugin.length === 0 ? null : encoded['Plugins'],
    RPC: { ...(encoded['RPC'] as object), ...durationTexts(AGENT_SCHEMA.rpc.block, config.rpc) },
    Server: { ...(encoded['Server'] as object), LogFile: logFile },
    TLSConfig: { ...(encoded['TLSConfig'] as object), Checksum: '', KeyLoader: {} },
    Version: {
      BuildDate: null,
      Revision: revision,
      Version: version,
      VersionMetadata: metadata,
      VersionPrerelease: '',
    },
  };
}

function encodeBlock(settings: Settings, schema: Block): Wire {
  const encoded: Record<string, unknown> = {};
  for (const [key, field] of Object.entries(schema)) {
    if (field.wire === false) continue;
    const value = settings[fieldName(key, field)];
    const shown = SERVER_LISTS.has(key) && Array.isArray(value) ? value.map(redactJoinEntry) : value;
    encoded[field.wire ?? goName(key)] = encodeField(shown, field);
  }
  return encoded;
}

function encodeField(value: unknown, field: Field): unknown {
  if (field.nullByDefault === true && isDeepStrictEqual(value, defaultOf(field))) return null;
  switch (field.kind) {
    case 'string':
      return redactUrlCredentials(value as string);
    case 'secret':
      return value;
    case 'bool':
      return value === true;
    case 'nullableInt':
      return value ?? null;
    case 'duration': {
      const nanoseconds = msToNanoseconds(value as number);
      return field.wireText === true ? formatGoDuration(nanoseconds) : nanoseconds;
    }
    case 'size':
      return formatSize(value as number);
    case 'strings': {
      const texts = value as readonly string[];
      return texts.length === 0 && field.isNeverNull !== true ? null : texts.map(redactUrlCredentials);
    }
    case 'stringMap':
      return redactFree(value as FreeForm);
    case 'free':
      return encodeFree(value as FreeForm, field);
    case 'block':
      return encodeBlock(value as Settings, field.block);
    case 'namedBlocks':
      return (value as readonly (Settings & { readonly name: string })[]).map((item) => ({
        Name: item.name,
        ...encodeBlock(item, field.block),
      }));
    default:
      return value;
  }
}

/** Adds the defaults of known settings to those that were given. */
function encodeFree(form: FreeForm, { shown, contents }: FreeField): unknown {
  if (contents === VAULT_IDENTITY_SETTINGS) {
    const identity = vaultIdentitySettings(form);
    return identity === undefined ? null : encodeBlock(identity, contents);
  }
  if (shown === undefined) return redactFree(form);
  // A block is a list with one object.
  const [given, ...others] = [form].flat();
  if (others.length > 0 || typeof given !== 'object' || Array.isArray(given)) return redactFree(form);
  const named = Object.entries(given ?? {}).map(([key, value]) => [goName(key), value] as const);
  return { ...shown, ...(redactFree(Object.fromEntries(named)) as object) };
}

/** Redacts entries of undeclared settings whose names indicate a secret. */
function redactFree(form: FreeForm): unknown {
  if (typeof form === 'string') return redactUrlCredentials(form);
  if (Array.isArray(form)) return form.map(redactFree);
  if (typeof form !== 'object' || form === null) return form;
  return Object.fromEntries(
    Object.entries(form).map(([key, value]) => [key, isSecretName(key) && isSet(value) ? REDACTED : redactFree(value)]),
  );
}

const isSet = (value: FreeForm): boolean => value !== null && value !== '';

/** Nomad: each duration of this block is also shown as a string. */
function durationTexts(schema: Block, settings: Settings): Wire {
  return Object.fromEntries(
    Object.entries(schema)
      .filter(([, field]) => field.kind === 'duration')
      .map(([key, field]) => [`${goName(key)}HCL`, formatDurationMs(settings[fieldName(key, field)] as number)]),
  );
}

function formatSize(bytes: number): string {
  const unit = (['G', 'M', 'K'] as const).findIndex((_, i) => bytes > 0 && bytes % 1024 ** (3 - i) === 0);
  return unit === -1 ? `${bytes}` : `${bytes / 1024 ** (3 - unit)}${['G', 'M', 'K'][unit]}`;
}

/** The Go field name of a configuration key: `job_gc_interval` is `JobGCInterval`. */
function goName(key: string): string {
  return key
    .split('_')
    .map((word) => (INITIALISMS.has(word) ? word.toUpperCase() : word.charAt(0).toUpperCase() + word.slice(1)))
    .join('');
}
