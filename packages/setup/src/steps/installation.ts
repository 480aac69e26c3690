import { certificatesIn, issuerIn } from '@steppe/certificates/internal';
import { diskFiles, loadAgentConfig, type AgentConfig } from '@steppe/config';
import { decodeValue } from '@steppe/domain/decoding/internal';
import { errorMessage } from '@steppe/values';
import { readFileSync, statSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { dirname, join } from 'node:path';
import * as v from 'valibot';
import type { AgentApi } from '../cluster/agent-api.js';
import type { NodeCredentials } from '../cluster/enroll.js';
import { refusal } from '../errors.js';
import {
  createDirectory,
  createFile,
  ensureDirectory,
  isPresent,
  readIfPresent,
  replaceFile,
} from '../machine/files.js';
import type { SetupHost } from '../machine/setup-host.js';
import { configurationOf } from '../plan/configuration.js';
import { parseEndpoint } from '../plan/endpoint.js';
import { KEY_FILES, type Layout } from '../plan/layout.js';
import { localAddress, SETTINGS, type Settings } from '../plan/settings.js';
import { issueLocally } from './founding-keys.js';

/** An agent whose keys exist. Its other files can be written from this at any time. */
export interface Installation {
  readonly layout: Layout;
  readonly settings: Settings;
  /** Its first certificate. */
  readonly certificate: string;
}

type Keys = { readonly [Name in keyof typeof KEY_FILES]?: string };

const RECORD_VERSION = 1;
const RECORD_FILE = v.pipe(
  v.string(),
  v.parseJson(undefined, 'it is not valid JSON'),
  v.object({ version: v.literal(RECORD_VERSION), certificate: v.string(), settings: v.nullish(SETTINGS, {}) }),
);

/** The one step that sets a machine up: a run that ends before it has left nothing, and one that ends later can be finished. */
export function createInstallation(installation: Installation, keys: Keys): Installation {
  const { layout, settings, certificate } = installation;
  const record = `${JSON.stringify({ version: RECORD_VERSION, settings, certificate }, undefined, 2)}\n`;
  const files = Object.entries({ ...keys, record }).map(([name, text]) => [KEY_FILES[name as keyof Keys], text]);
  createDirectory(layout.keysDir, Object.fromEntries(files) as Record<string, string>);
  return installation;
}

/** What an earlier run has set up, with the changes that its configuration has had since. @throws SETUP_REFUSED */
export function readInstallation(layout: Layout, host: SetupHost): Installation | undefined {
  if (!isPresent(layout.record)) return undefined;
  const { settings, certificate } = reading(layout.record, () => decodeRecord(readFileSync(layout.record, 'utf8')));
  for (const file of [layout.ca, layout.key]) reading(file, () => readFileSync(file));
  const edited = isPresent(layout.config) ? reading(layout.config, () => configuredSettings(layout, host)) : {};
  return { layout, settings: { ...settings, ...edited }, certificate };
}

/** Writes the files that are missing. */
export function completeInstallation({ layout, settings, certificate }: Installation, host: SetupHost): void {
  // The users of tasks must be able to reach their directories.
  ensureDirectory(layout.dataDir, layout.role === 'server' ? 0o700 : 0o711);
  if (!isPresent(layout.certificate)) writeCertificate(layout, certificate);
  if (!isPresent(layout.trustedCas)) writeTrustedCas(layout, readTrustedCas(layout));
  if (isPresent(layout.config)) return;
  createFile(layout.config, configurationOf(settings, layout, isPresent(layout.pendingToken)), 0o600);
  host.print(`Wrote ${layout.config}, with the keys in ${layout.keysDir} and the data in ${layout.dataDir}.`);
}

export function writeCertificate(layout: Layout, certificate: string): void {
  replaceFile(layout.certificate, certificate, 0o644, statSync(layout.dataDir));
}

/** A server has the key of the CA, so it needs neither a token nor a quorum. */
export async function reissueCertificate({ layout, settings }: Installation, host: SetupHost): Promise<void> {
  const read = (file: string): string => readFileSync(file, 'utf8');
  const agent = { role: layout.role, settings, key: read(layout.key) };
  const authority = { certificate: read(layout.ca), key: read(layout.caKey) };
  writeCertificate(layout, await issueLocally(agent, authority, host.clock.now()));
  host.print('Replaced the expired certificate.');
}

export function writeTrustedCas(layout: Layout, bundle: string): void {
  replaceFile(layout.trustedCas, bundle, 0o644, statSync(layout.dataDir));
}

/** Whether a CA has signed the agent's certificate. */
export const isSignedBy = ({ layout, certificate }: Installation, ca: string): boolean =>
  issuerIn(ca, readIfPresent(layout.certificate) ?? certificate) !== undefined;

export const readTrustedCas = (layout: Layout): string =>
  readIfPresent(layout.trustedCas) ?? readFileSync(layout.ca, 'utf8');

export function writeIntroductionToken({ introductionToken: file }: Layout, token: string): void {
  ensureDirectory(dirname(file), 0o700);
  replaceFile(file, `${token}\n`, 0o600, statSync(dirname(file)));
}

/** Whether the agent's certificate has expired, or cannot be read. */
export function needsCertificate({ layout, certificate }: Installation, { clock }: SetupHost): boolean {
  const [current] = certificatesIn(readIfPresent(layout.certificate) ?? certificate);
  return current === undefined || Date.parse(current.validTo) <= clock.now();
}

/** `undefined` until the client agent has been started. */
export function nodeCredentials(layout: Layout, host: SetupHost): NodeCredentials | undefined {
  const config = isPresent(layout.config) ? configOf(layout, host) : undefined;
  const directory = config?.client.stateDir || join(config?.dataDir ?? layout.dataDir, 'client');
  const [id, secret] = ['client-id', 'secret-id'].map((name) => readIfPresent(join(directory, name))?.trim());
  return id && secret ? { id, secret } : undefined;
}

/** The API of the agent on this machine. */
export const ownApi = ({ layout, settings }: Installation): Required<AgentApi> => ({
  host: localAddress(settings),
  port: settings.httpPort,
  trust: { ca: readTrustedCas(layout), name: `${layout.role}.${settings.region}.nomad` },
});

function reading<Result>(file: string, read: () => Result): Result {
  try {
    return read();
  } catch (error) {
    throw refusal({ cause: `${file} cannot be used: ${errorMessage(error)}`, remedy: 'Correct or restore the file.' });
  }
}

function decodeRecord(text: string): Omit<Installation, 'layout'> {
  return decodeValue(RECORD_FILE, text, {
    describe: ([, setting]) => (setting === undefined ? 'its format is unknown' : `${setting} is invalid`),
  });
}

const configOf = (layout: Layout, { interfaces }: SetupHost): AgentConfig =>
  loadAgentConfig(
    { flags: { config: [layout.config] }, environment: {} },
    { files: diskFiles, interfaces, cpuCount: availableParallelism() },
  ).config;

function configuredSettings(layout: Layout, host: SetupHost): Partial<Settings> {
  const config = configOf(layout, host);
  const { name, region, datacenter, ports, server, tls } = config;
  const { engine, etcd } = server.state;
  return {
    name,
    region,
    datacenter,
    address: parseEndpoint(config.advertise.http)?.host ?? '',
    bind: config.addresses.http.split(/\s/)[0] ?? '',
    httpPort: ports.http,
    ...(layout.role === 'client'
      ? { servers: config.client.servers, nodePool: config.client.nodePool || 'default' }
      : {
          rpcPort: ports.rpc,
          serfPort: ports.serf,
          etcdPort: etcd.peerPort,
          isSingle: engine !== 'etcd' && server.bootstrapExpect === 1,
          certificateTtl: `${tls.certificateTtlMs / 1_000}s`,
        }),
  };
}
