import { fileInEffect } from '@steppe/certificates/internal';
import { diskFiles, loadAgentConfig, type AgentConfig } from '@steppe/config';
import { decodeValue } from '@steppe/domain/decoding/internal';
import { errorMessage } from '@steppe/values';
import { readFileSync, statSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { dirname } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import * as v from 'valibot';
import type { AgentApi } from '../cluster/agent-api.js';
import { refusal } from '../errors.js';
import {
  createDirectory,
  createFile,
  ensureDirectory,
  isPresent,
  readIfPresent,
  replaceFile,
  rewriteFile,
} from '../machine/files.js';
import type { SetupHost } from '../machine/setup-host.js';
import { configurationOf } from '../plan/configuration.js';
import { parseEndpoint } from '../plan/endpoint.js';
import { KEY_FILES, type Layout } from '../plan/layout.js';
import { ownDevice } from '../plan/relocation.js';
import { localAddress, SETTINGS, type Settings } from '../plan/settings.js';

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
  const { layout } = installation;
  const record = encodeRecord(installation);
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
  const { address = settings.address, bind = settings.bind } = edited;
  // An address that the user has entered may be the outer one of NAT, which must not count as lost.
  const device = address === settings.address ? settings.device : ownDevice({ address, bind }, host.interfaces());
  return { layout, settings: { ...settings, ...edited, device }, certificate };
}

/** The settings as the commands have last written them, without the user's edits. */
export const readRecordedSettings = ({ record }: Layout): Settings =>
  decodeRecord(readFileSync(record, 'utf8')).settings;

export function updateRecord(installation: Installation): void {
  const { layout, settings } = installation;
  if (!isDeepStrictEqual(settings, readRecordedSettings(layout)))
    rewriteFile(layout.record, encodeRecord(installation));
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

export function writeTrustedCas(layout: Layout, bundle: string): void {
  replaceFile(layout.trustedCas, bundle, 0o644, statSync(layout.dataDir));
}

/** An agent that cannot write to its keys keeps those of a rotation in its data directory. */
export const readTrustedCas = (layout: Layout): string =>
  readIfPresent(fileInEffect(layout.trustedCas, layout.dataDir)) ?? readFileSync(layout.ca, 'utf8');

export const readCaKey = ({ caKey, dataDir }: Layout): string => readFileSync(fileInEffect(caKey, dataDir), 'utf8');

export function writeIntroductionToken({ introductionToken: file }: Layout, token: string): void {
  ensureDirectory(dirname(file), 0o700);
  replaceFile(file, `${token}\n`, 0o600, statSync(dirname(file)));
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

const encodeRecord = ({ settings, certificate }: Installation): string =>
  `${JSON.stringify({ version: RECORD_VERSION, settings, certificate }, undefined, 2)}\n`;

function decodeRecord(text: string): Omit<Installation, 'layout'> {
  return decodeValue(RECORD_FILE, text, {
    describe: ([, setting]) => (setting === undefined ? 'its format is unknown' : `${setting} is invalid`),
  });
}

export const configOf = (layout: Layout, { interfaces }: SetupHost): AgentConfig =>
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
    outerAddress: config.advertise.outer,
    closesPorts: config.closePorts,
    httpPort: ports.http,
    ...(layout.role === 'client'
      ? {
          servers: config.client.servers,
          nodePool: config.client.nodePool || 'default',
          nodeClass: config.client.nodeClass || undefined,
        }
      : {
          servers: [...server.retryJoin, ...server.serverJoin.retryJoin],
          gossipKey: server.encrypt.reveal(),
          rpcPort: ports.rpc,
          serfPort: ports.serf,
          etcdPort: etcd.peerPort,
          isSingle: engine !== 'etcd' && server.bootstrapExpect === 1,
          certificateTtl: `${tls.certificateTtlMs / 1_000}s`,
        }),
  };
}
