import type { AgentConfig } from '@steppe/config';
import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { BUILD } from '../identity/build.js';
import type { Agent } from '../lifecycle/agent.js';
import { firstSteps, urlOf } from './first-steps.js';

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
  return `==> Steppe agent configuration:\n\n${table}\n\n${firstSteps(agent, config, readCertificate(config))}==> Steppe agent started! Log data will stream in below:\n\n`;
}

function readCertificate({ tls }: AgentConfig): X509Certificate | undefined {
  try {
    return tls.http ? new X509Certificate(readFileSync(tls.certFile)) : undefined;
  } catch {
    // The listener has just loaded the file, and a banner is no reason to fail.
    return undefined;
  }
}
