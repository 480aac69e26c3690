import {
  createCa,
  createCertificateRequest,
  createKey,
  issueCertificate,
  type CertificateAuthority,
} from '@steppe/certificates';
import { agentNames } from '@steppe/certificates/internal';
import { createTempDirectory, eventually, ownLoopbackHost } from '@steppe/testing';
import { readFileSync, writeFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { PeerCertificate, TLSSocket } from 'node:tls';
import { ANY_NODE } from '../kit/agent-config.js';
import type { Cluster } from '../kit/cluster.js';
import {
  embedAgent,
  embedWorker,
  SERVER_ROLE,
  type ConfiguredAgent,
  type StartOptions,
} from '../kit/configured-agent.js';
import { HOUR_MS } from '../kit/observed-clock.js';

export const newCa = (): Promise<CertificateAuthority> =>
  createCa({ name: 'Test CA', nowMs: Date.now() - 100 * HOUR_MS, lifetimeMs: 10_000 * HOUR_MS });

interface MachineOptions extends StartOptions {
  /** The age of its certificate, which lasts ten hours. */
  readonly ageHours?: number;
  readonly settings?: string;
}

interface CallOptions {
  readonly method?: string;
  readonly body?: object;
  readonly token?: string;
  readonly from?: string;
  readonly ca?: string;
  /** The files of a client certificate. Default: the agent's own, if it demands one. */
  readonly as?: Machine['file'];
}

interface Answer {
  readonly status: number;
  readonly code: string;
  readonly missingPermission: string;
  readonly text: string;
  readonly json: () => Readonly<Record<string, string>>;
  /** The certificate that the agent has presented. */
  readonly served: PeerCertificate;
}

export interface Machine extends ConfiguredAgent {
  readonly file: (name: 'ca' | 'ca-key' | 'cert' | 'key') => string;
  /** Each call makes a new connection. */
  readonly call: (path: string, options?: CallOptions) => Promise<Answer>;
}

/** Starts a server with mutual TLS that issues certificates. */
export async function startIssuer(
  cluster: Cluster,
  ca: CertificateAuthority,
  options: MachineOptions = {},
): Promise<Machine> {
  const server = await startMachine(cluster, ca, 'server', options);
  await eventually(async () => {
    if ((await server.call('/v1/status/leader')).status !== 200) throw new Error('no leader');
  });
  return server;
}

export function startNode(
  cluster: Cluster,
  ca: CertificateAuthority,
  server: Machine,
  options: MachineOptions = {},
): Promise<Machine> {
  const settings = `client { servers = ["${server.host}"] } ${options.settings ?? ''}`;
  return startMachine(cluster, ca, 'client', { ...options, settings });
}

async function startMachine(
  cluster: Cluster,
  ca: CertificateAuthority,
  role: 'server' | 'client',
  options: MachineOptions,
): Promise<Machine> {
  const { host = ownLoopbackHost(), ageHours = 0, settings = '' } = options;
  const hosts = role === 'server' ? [host, 'api.example', '127.9.9.9'] : [];
  const file = await writeTlsFiles(cluster.directory, ca, { role, hosts, ageHours });
  const tls = `tls {
      http = true rpc = true auto_renew = true
      ca_file = "${file('ca')}" cert_file = "${file('cert')}" key_file = "${file('key')}"
      ${role === 'server' ? `ca_key_file = "${file('ca-key')}" certificate_ttl = "20h"` : ''}
    }`;
  const agent = await (role === 'server'
    ? embedAgent(cluster, [SERVER_ROLE, ANY_NODE, tls, settings], { ...options, host })
    : embedWorker(cluster, `${tls} ${settings}`, { ...options, host }));
  return {
    ...agent,
    file,
    call: (path, given) =>
      call(host, role, path, {
        ca: ca.certificate,
        ...(settings.includes('verify_https_client') && { as: file }),
        ...given,
      }),
  };
}

/** Writes the files of an agent to a new directory in `parent`. Its certificate lasts ten hours. */
export async function writeTlsFiles(
  parent: string,
  ca: CertificateAuthority,
  agent: { readonly role: 'server' | 'client'; readonly hosts: readonly string[]; readonly ageHours: number },
): Promise<Machine['file']> {
  const directory = createTempDirectory(parent);
  const file: Machine['file'] = (name) => join(directory, `${name}.pem`);
  const key = createKey();
  const lifetime = { nowMs: Date.now() - agent.ageHours * HOUR_MS, lifetimeMs: 10 * HOUR_MS };
  const names = agentNames(agent.role, 'global', agent.hosts);
  const order = { request: await createCertificateRequest(key), ...names, ...lifetime };
  writeFileSync(file('cert'), await issueCertificate(order, ca));
  writeFileSync(file('key'), key);
  writeFileSync(file('ca'), ca.certificate);
  writeFileSync(file('ca-key'), ca.key);
  return file;
}

async function call(host: string, role: string, path: string, options: CallOptions): Promise<Answer> {
  const { body, method = body === undefined ? 'GET' : 'PUT', token = '', from, ca, as } = options;
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    const own = as && { cert: readFileSync(as('cert')), key: readFileSync(as('key')) };
    const tls = { ca, ...own, servername: `${role}.global.nomad`, agent: false };
    const headers = { 'X-Nomad-Token': token };
    request({ host, port: 4_646, path, method, headers, localAddress: from, ...tls }, resolve)
      .on('error', reject)
      .end(body && JSON.stringify(body));
  });
  const served = (response.socket as TLSSocket).getPeerCertificate();
  const reply = await text(response);
  const code = String(response.headers['x-steppe-error'] ?? '');
  const missingPermission = String(response.headers['x-steppe-missing-permission'] ?? '');
  return {
    status: response.statusCode ?? 0,
    code,
    missingPermission,
    text: reply,
    json: () => JSON.parse(reply) as never,
    served,
  };
}
