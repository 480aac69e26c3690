import type { AgentConfig } from '@steppe/config';
import { BUILD } from '../identity/build.js';
import type { Agent } from '../lifecycle/agent.js';

/** The text printed after the start: version, addresses, and commands to try. */
export function startBanner(agent: Agent, config: AgentConfig): string {
  const { identity } = agent;
  const roles = [identity.roles.server ? 'server' : '', identity.roles.client ? 'client' : ''].filter(
    (role) => role !== '',
  );
  const http = agent.httpAddresses.map(({ host, port }) => urlOf(config.tls.http, host, port));
  const rows: readonly (readonly [string, string])[] = [
    ['Steppe', `${BUILD.steppeVersion} (agent API of Nomad ${BUILD.apiVersion})`],
    ['Node name', identity.nodeName],
    ['Roles', roles.join(' and ')],
    ['Region', `${identity.region} (datacenter ${identity.datacenter})`],
    ['HTTP', http.join(' ') || 'none'],
    ['RPC', identity.roles.server ? config.advertise.rpc : 'none'],
    ['Gossip', identity.roles.server ? config.advertise.serf : 'none'],
    ['Log level', config.logLevel.toUpperCase()],
  ];
  const width = Math.max(...rows.map(([label]) => label.length));
  const table = rows.map(([label, value]) => `    ${label.padStart(width)}: ${value}`).join('\n');
  return `==> Steppe agent configuration:\n\n${table}\n\n${firstSteps(agent, config)}==> Steppe agent started! Log data will stream in below:\n\n`;
}

const LOOPBACK_OF_WILDCARD: Readonly<Record<string, string>> = { '0.0.0.0': '127.0.0.1', '::': '::1' };

function firstSteps({ httpAddresses: [first], identity }: Agent, { tls, acl }: AgentConfig): string {
  if (first === undefined) return '';
  const url = urlOf(tls.http, LOOPBACK_OF_WILDCARD[first.host] ?? first.host, first.port);
  if (!tls.http && !acl.enabled) return exampleCommands(url);
  const serverName = `${identity.roles.server ? 'server' : 'client'}.${identity.region}.nomad`;
  const variables = [
    `NOMAD_ADDR=${url}`,
    ...(tls.http && tls.caFile !== '' ? [`NOMAD_CACERT=${tls.caFile}`] : []),
    ...(tls.http && tls.rpc ? [`NOMAD_TLS_SERVER_NAME=${serverName}`] : []),
    ...(tls.http && tls.verifyHttpsClient ? ['NOMAD_CLIENT_CERT=<file>', 'NOMAD_CLIENT_KEY=<file>'] : []),
    ...(acl.enabled ? ['NOMAD_TOKEN=<token>   # "steppe acl bootstrap" creates the first one'] : []),
  ];
  return `==> To reach this agent with the command line, set:\n\n${variables.map((line) => `    ${line}\n`).join('')}\n`;
}

function exampleCommands(url: string): string {
  return [
    '==> Three things to try in another terminal:',
    '',
    `    curl ${url}/v1/agent/health`,
    `    curl '${url}/v1/agent/members?pretty'`,
    `    curl '${url}/v1/agent/monitor?log_level=debug&plain=true'`,
    '',
    '',
  ].join('\n');
}

const urlOf = (tls: boolean, host: string, port: number): string =>
  `${tls ? 'https' : 'http'}://${host.includes(':') ? `[${host}]` : host}:${port}`;
