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

const pluginBlock = (name: string, lines: readonly string[]): string =>
  `plugin "${name}" {\n  config {\n${lines.map((line) => `    ${line}\n`).join('')}  }\n}\n`;

const OWN_IMAGES = [
  '# A namespace uses only the images that it has pulled, and loads no archives. List those that you build here.',
  'shared_images = []',
];

/** These are stricter than the defaults, which must not break the jobs of existing nodes. */
const driverBlocks = ({ hasStrictNamespaces }: Settings): readonly string[] => [
  pluginBlock('node', ["# The other modes run jobs as the agent's user.", 'allowed_isolation = ["sandbox"]']),
  pluginBlock('exec', ['# "default" also allows user namespaces, io_uring and 32-bit programs.', 'seccomp = "strict"']),
  ...['docker', 'podman'].map((driver) =>
    pluginBlock(driver, [
      '# Jobs can neither join the networks of other allocations, disable seccomp, nor raise their process limit.',
      'allow_foreign_namespaces = false',
      'allow_unconfined         = false',
      'pids_limit               = 4096',
      ...(hasStrictNamespaces === true ? OWN_IMAGES : []),
    ]),
  ),
];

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
    ...(isServer ? [] : driverBlocks(settings)),
    ...(settings.dnsNamespaces.length > 0 ? [dnsBlock(settings, layout)] : []),
    tlsBlock(settings, layout),
    `telemetry {\n  prometheus_metrics   = true\n  publish_node_metrics = true\n}\n`,
    `acl {\n  enabled = ${settings.hasAcls}\n}\n`,
  ].join('\n');
}

/** A configuration that can only rejoin its region. */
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

  # With "strict", a new node needs the introduction that \`steppe join\` fetches: a stolen certificate cannot add one.
  client_introduction {
    enforcement = ${quote(settings.enforcement)}
  }

  # Only for a new region. Afterwards, \`steppe operator scheduler set-config\` changes these for all servers.
  default_scheduler_config {
    safeguards {
      hold_csi_volumes  = true
      keep_mount_flags  = true
      halt_drains       = true
      halt_restarts     = true
      strict_namespaces = true
    }
  }

  state {
${state.join('\n')}  }
}
`;
}

function clientBlock({ servers, device, nodePool, nodeClass }: Settings): string {
  const pool = `\n  # From the join token. Another pool needs a new introduction.\n  node_pool = ${quote(nodePool)}\n`;
  const fixedClass = nodeClass ? `\n  # From the join token.\n  node_class = ${quote(nodeClass)}\n` : '';
  const network = `\n  # Tasks get their ports on this interface.\n  network_interface = ${quote(device)}\n`;
  return `client {
  enabled = true
  servers = ${quote(servers)}
${nodePool === 'default' ? '' : pool}${fixedClass}${device === '' ? '' : network}
  # A host volume whose directory is missing waits for it, instead of beginning empty.
  hold_host_volumes = true

  options {
    # Ports and services get this agent's address, even if its interface has others.
    "network.own_address" = "true"

    # Tasks inherit only these variables from the agent.
    "env.allowlist" = "PATH,HOME,LANG,LANGUAGE,LC_*,TZ,JAVA_HOME,*_PROXY,*_proxy,SSL_CERT_*,NODE_EXTRA_CA_CERTS"

    # A task restarts before a secret of its secret blocks expires.
    "secret.restart_on_expiry" = "true"

    # Secret programs run as the agent. List the variables that jobs may pass to them.
    "secret_programs.env.allowlist" = ""
    "secret_programs.check_owner"   = "true"
  }

  artifact {
    # Downloads use this machine's credentials only at these hosts.
    credential_hosts = []
  }
}
`;
}

function dnsBlock({ dnsNamespaces, hasStrictNamespaces }: Settings, { role }: Layout): string {
  const ownNames = `
  # Those names belong to the first namespace. The others have NAME.service.NAMESPACE.ns.nomad.
  share_short_names = false
`;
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
${hasStrictNamespaces === true ? ownNames : ''}}
`;
}

function tlsBlock({ certificateTtl }: Settings, layout: Layout): string {
  const issuing = `
  # With the key of the CA, this server issues the certificates of joining and renewing agents.
  ca_key_file     = ${quote(layout.caKey)}
  certificate_ttl = ${quote(certificateTtl)}
`;
  return `tls {
  http                   = true
  rpc                    = true
  verify_server_hostname = true
  ca_file                = ${quote(layout.trustedCas)}
  key_file               = ${quote(layout.key)}

  # The agent replaces this file when half of the certificate's lifetime has passed.
  cert_file  = ${quote(layout.certificate)}
  auto_renew = true
${layout.role === 'server' ? issuing : ''}}
`;
}
