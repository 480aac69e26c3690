import { isLoopback } from './endpoint.js';
import type { Layout } from './layout.js';
import type { Settings } from './settings.js';

const FOUNDING = `
  # Founds the region. \`steppe init\` then removes this, so that the loss of data_dir cannot found a second one.
  bootstrap_expect = 1
`;

const CLOSED_PORTS = `# With close_ports, the agent closes its ports to hosts that do not need them.
close_ports = true
`;

const quote = (value: string | readonly string[]): string => JSON.stringify(value).replaceAll('","', '", "');

/** The text of an agent's configuration file. @param isFounding - whether this server still has to found its region */
export function configurationOf(settings: Settings, layout: Layout, isFounding: boolean): string {
  const { name, region, datacenter, bind, httpPort, rpcPort, serfPort } = settings;
  const isServer = layout.role === 'server';
  const serverPorts = isServer ? `  rpc  = ${rpcPort}\n  serf = ${serfPort}\n` : '';
  return [
    `# Written by \`steppe ${settings.isFirst ? 'init' : 'join'}\`. You may edit it: repeating the command keeps your changes.
name       = ${quote(name)}
region     = ${quote(region)}
datacenter = ${quote(datacenter)}
data_dir   = ${quote(layout.dataDir)}
bind_addr  = ${quote(bind)}
`,
    ...(settings.closesPorts ? [CLOSED_PORTS] : []),
    ...advertiseBlock(settings),
    `ports {\n  http = ${httpPort}\n${serverPorts}}\n`,
    isServer ? serverBlock(settings, layout, isFounding) : clientBlock(settings),
    ...(settings.dnsNamespaces.length > 0 ? [dnsBlock(settings, layout)] : []),
    tlsBlock(settings, layout),
    `telemetry {\n  prometheus_metrics   = true\n  publish_node_metrics = true\n}\n`,
    ...(settings.hasAcls ? ['acl {\n  enabled = true\n}\n'] : []),
  ].join('\n');
}

/** Turns a founding configuration into one that can only rejoin its region. */
export const withoutFounding = (configuration: string): string => configuration.replace(FOUNDING, '');

function advertiseBlock({ address, bind, outerAddress }: Settings): readonly string[] {
  const keys = bind !== address || isLoopback(address) ? ['http', 'rpc ', 'serf'] : [];
  const inner = keys.map((key) => `  ${key} = ${quote(address)}\n`).join('');
  const outer = `  # The outer address is where hosts outside this machine's network reach it.\n  outer = ${quote(outerAddress)}\n`;
  return inner === '' && outerAddress === '' ? [] : [`advertise {\n${inner}${outerAddress === '' ? '' : outer}}\n`];
}

function serverBlock(settings: Settings, layout: Layout, isFounding: boolean): string {
  const { gossipKey, servers, isSingle, etcdPort, etcdProgram } = settings;
  const single = '\n  # The only server of its region.\n  bootstrap_expect = 1\n';
  const joining = `
  # Without bootstrap_expect, this server only joins the region, and never founds one.
  server_join {
    retry_join     = ${quote(servers)}
    retry_interval = "5s"
  }
`;
  const secret = `    # Protects variables on disk and in snapshots. No snapshot can be restored without it.
    secret_file = ${quote(layout.stateSecret)}
`;
  const etcd = `    # Each server runs an etcd member, so that more can join at any time.
    engine = "etcd"
    etcd {
      peer_port = ${etcdPort}${etcdProgram === '' ? '' : `\n      program   = ${quote(etcdProgram)}`}
    }
`;
  const state = [...(settings.hasStateSecret ? [secret] : []), ...(isSingle ? [] : [etcd])];
  const founding = isFounding ? FOUNDING : '';
  return `server {
  enabled = true
${isSingle ? single : founding}${servers.length > 0 ? joining : ''}
  # After leaving, a restart finds the servers that this one knew last.
  rejoin_after_leave = true

  # The cluster key, which encrypts gossip.
  encrypt = ${quote(gossipKey)}
${introductionBlock(settings)}
  state {
${state.join('\n')}  }
}
`;
}

/** All servers of a region need the same enforcement, so a joining server writes it out if it is not the default. */
const introductionBlock = ({ enforcement }: Settings): string =>
  enforcement === 'strict' ? '' : `\n  client_introduction {\n    enforcement = ${quote(enforcement)}\n  }\n`;

function clientBlock({ servers, device, nodePool, nodeClass }: Settings): string {
  const pool = `\n  # From the join token. Another pool needs a new introduction.\n  node_pool = ${quote(nodePool)}\n`;
  const fixedClass = nodeClass ? `\n  # From the join token.\n  node_class = ${quote(nodeClass)}\n` : '';
  const network = `\n  # Tasks get their ports on this interface.\n  network_interface = ${quote(device)}\n`;
  return `client {
  enabled = true
  servers = ${quote(servers)}
${nodePool === 'default' ? '' : pool}${fixedClass}${device === '' ? '' : network}}
`;
}

function dnsBlock({ dnsNamespaces }: Settings, { role }: Layout): string {
  return role === 'server'
    ? `dns {
  # Every node, and so every task, may look up the services in these. Keep it the same on all servers.
  node_namespaces = ${quote(dnsNamespaces)}
}
`
    : `dns {
  # Tasks resolve NAME.service.nomad. The servers must list each namespace in dns.node_namespaces.
  enabled    = true
  namespaces = ${quote(dnsNamespaces)}
}
`;
}

function tlsBlock({ certificateTtl }: Settings, layout: Layout): string {
  const issuing = `
  # With the key of the CA, this server issues the certificates of joining and renewing agents.
  ca_key_file     = ${quote(layout.caKey)}
  certificate_ttl = ${quote(certificateTtl)}
`;
  return `tls {
  http     = true
  rpc      = true
  ca_file  = ${quote(layout.trustedCas)}
  key_file = ${quote(layout.key)}

  # The agent replaces this file when half of the certificate's lifetime has passed.
  cert_file  = ${quote(layout.certificate)}
  auto_renew = true
${layout.role === 'server' ? issuing : ''}}
`;
}
