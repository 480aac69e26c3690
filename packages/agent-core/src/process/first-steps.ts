import { fileInEffect } from '@steppe/certificates/internal';
import type { AgentConfig } from '@steppe/config';
import { shellQuote } from '@steppe/runtime/internal';
import { bracketHost, joinHostPort } from '@steppe/values/internal';
import type { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { resolve } from 'node:path';
import type { Agent } from '../lifecycle/agent.js';

type Certificate = Pick<X509Certificate, 'checkHost' | 'checkIP' | 'subjectAltName'>;

/** How programs on this machine reach the HTTP API. */
interface Endpoint {
  readonly host: string;
  readonly port: number;
  /** The name to verify, if the certificate does not name `host`. */
  readonly serverName: string | undefined;
}

const LOOPBACK_OF_WILDCARD: Readonly<Record<string, string>> = { '0.0.0.0': '127.0.0.1', '::': '::1' };

/** The part of the banner with commands that work with this configuration, ready to be pasted into a shell. */
export function firstSteps(agent: Agent, config: AgentConfig, certificate: Certificate | undefined): string {
  const endpoint = endpointOf(agent, certificate);
  if (endpoint === undefined) return '';
  const curl = (path: string, needsToken = true): string => curlCommand(endpoint, config, path, needsToken);
  // A client agent can list the members only while it reaches a server.
  const status = agent.identity.roles.server ? 'members' : 'self';
  const requests = [curl('health', false), curl(`${status}?pretty`), curl('monitor?log_level=debug&plain=true')];
  const isOpen = !config.tls.http && config.acl.enabled !== true;
  // With this name, `nomad alloc logs` refuses the certificates of nodes, and so sends them no token.
  const role = `server.${agent.identity.region}.nomad`;
  const serverName = certificate?.checkHost(role) === undefined ? endpoint.serverName : role;
  const settings = variables({ ...endpoint, serverName }, agent, config);
  return (
    (isOpen ? '' : section('To reach this agent with the command line, set:', settings)) +
    section('Three things to try in another terminal:', requests)
  );
}

export const urlOf = (tls: boolean, host: string, port: number): string =>
  `${tls ? 'https' : 'http'}://${joinHostPort(host, port)}`;

/** Prefers an address that the certificate names. */
function endpointOf({ httpAddresses, identity }: Agent, certificate: Certificate | undefined): Endpoint | undefined {
  const addresses = httpAddresses.map(({ host, port }) => ({ host: LOOPBACK_OF_WILDCARD[host] ?? host, port }));
  const [first] = addresses;
  if (first === undefined || certificate === undefined) return first && { ...first, serverName: undefined };
  const named = addresses.find(({ host }) => (isIP(host) ? certificate.checkIP(host) : certificate.checkHost(host)));
  if (named !== undefined) return { ...named, serverName: undefined };
  const listed = (kind: string): readonly string[] =>
    (certificate.subjectAltName ?? '')
      .split(', ')
      .flatMap((entry) => (entry.startsWith(`${kind}:`) ? [entry.slice(kind.length + 1)] : []));
  const role = `${identity.roles.server ? 'server' : 'client'}.${identity.region}.nomad`;
  const names = [role, ...listed('DNS').map((name) => name.replace(/^\*/, 'agent'))];
  const serverName = names.find((name) => certificate.checkHost(name) !== undefined);
  const listensEverywhere = httpAddresses[0]?.host !== first.host;
  const host = serverName === undefined && listensEverywhere ? listed('IP Address')[0] : undefined;
  return { host: host ?? first.host, port: first.port, serverName };
}

function variables({ host, port, serverName }: Endpoint, { identity }: Agent, config: AgentConfig): readonly string[] {
  const { tls, acl, server, region } = config;
  // Only the authoritative region creates a first token.
  const bootstraps = identity.roles.server && ['', region].includes(server.authoritativeRegion);
  return [
    `export NOMAD_ADDR=${quoted(urlOf(tls.http, host, port))}`,
    ...(tls.http && tls.caFile !== ''
      ? [`export NOMAD_CACERT=${quoted(resolve(fileInEffect(tls.caFile, config.dataDir)))}`]
      : []),
    ...(serverName === undefined ? [] : [`export NOMAD_TLS_SERVER_NAME=${quoted(serverName)}`]),
    ...(tls.http && tls.verifyHttpsClient
      ? ['# NOMAD_CLIENT_CERT and NOMAD_CLIENT_KEY: the files of "steppe tls cert create -cli"']
      : []),
    ...(acl.enabled === true
      ? [`# NOMAD_TOKEN: your ACL token${bootstraps ? '; if the region has none yet, run "steppe acl bootstrap"' : ''}`]
      : []),
  ];
}

function curlCommand(endpoint: Endpoint, { tls, acl }: AgentConfig, path: string, needsToken: boolean): string {
  const { host, port, serverName } = endpoint;
  return [
    'curl',
    ...(tls.http && tls.caFile !== '' ? ['--cacert "$NOMAD_CACERT"'] : []),
    ...(tls.http && tls.verifyHttpsClient ? ['--cert "$NOMAD_CLIENT_CERT" --key "$NOMAD_CLIENT_KEY"'] : []),
    ...(serverName === undefined ? [] : [`--connect-to ${quoted(`::${bracketHost(host)}:`)}`]),
    ...(acl.enabled === true && needsToken ? ['-H "X-Nomad-Token: $NOMAD_TOKEN"'] : []),
    quoted(`${urlOf(tls.http, serverName ?? host, port)}/v1/agent/${path}`),
  ].join(' ');
}

const section = (title: string, lines: readonly string[]): string =>
  `==> ${title}\n\n${lines.map((line) => `    ${line}\n`).join('')}\n`;

/** Quotes a word for a POSIX shell, if it needs that. */
const quoted = (word: string): string => (/^[\w./:-]+$/.test(word) ? word : shellQuote(word));
