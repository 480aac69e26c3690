import { DEFAULT_ALLOWED, isEmbedded, staysAlone } from '@steppe/agent-core/internal';
import type { AgentConfig } from '@steppe/config';
import { isLocalPeer } from '@steppe/runtime/internal';
import type { SafeDefault } from './safe-default.js';

/** A default whose effect depends on the agent's configuration, and cannot be seen in any job. */
export interface AgentDefault extends SafeDefault {
  /** Whether running work can fail as soon as the agent has the rule. */
  readonly breaksAtOnce?: true | 'with other regions';
}

const isClient = ({ client }: AgentConfig): boolean => client.enabled;

export const INHERITANCE: SafeDefault = {
  rule: "Of the agent's variables, tasks inherit only those that programs need to run",
  line: `client { options { "env.allowlist" = "${[...DEFAULT_ALLOWED, 'NAME'].join()}" } }`,
  setting: 'client.options.env.allowlist',
  matters: isClient,
};

export const AGENT_DEFAULTS: readonly AgentDefault[] = [
  {
    rule: 'A server gossips with other servers and regions only if all have the same server.encrypt',
    line: 'insecure = true',
    setting: 'insecure',
    matters: (config) => staysAlone(config) && isEmbedded(config),
    breaksAtOnce: 'with other regions',
  },
  {
    rule: 'The certificate of a client agent must name client.REGION.nomad, unless the servers accept any',
    line: 'tls { verify_server_hostname = false }',
    setting: 'tls.verifyServerHostname',
    matters: ({ tls }) => tls.rpc && !tls.autoRenew,
    breaksAtOnce: true,
  },
  {
    rule: 'Without ACLs or client certificates, other hosts get only the health and the status',
    line: 'acl { enabled = false }',
    setting: 'acl.enabled',
    matters: ({ tls, addresses }) =>
      !(tls.http && tls.verifyHttpsClient) &&
      !addresses.http.split(/\s+/).every((remoteAddress) => isLocalPeer({ remoteAddress })),
    breaksAtOnce: true,
  },
  {
    rule: 'A new node needs a token from `steppe node intro create`',
    line: 'server { client_introduction { enforcement = "warn" } }',
    setting: 'server.clientIntroduction.enforcement',
    matters: ({ server, acl, tls }) => server.enabled && acl.enabled === true && !tls.autoRenew,
  },
  {
    rule: 'Prometheus, like every reader of /v1/metrics, needs a token with agent:read',
    line: 'telemetry { require_acl = false }',
    setting: 'telemetry.requireAcl',
    matters: ({ acl }) => acl.enabled === true,
  },
  {
    rule: 'NAME.service.nomad finds only the services of the first of dns.namespaces',
    line: 'dns { share_short_names = true }',
    setting: 'dns.shareShortNames',
    matters: ({ dns }) => dns.enabled && dns.namespaces.length > 1,
    breaksAtOnce: true,
  },
  INHERITANCE,
  {
    rule: 'Sandboxed tasks cannot use user namespaces, io_uring or 32-bit programs, so Chromium needs --no-sandbox',
    line: 'plugin "exec" { config { seccomp = "default" } }',
    setting: 'plugin.exec.config.seccomp',
    matters: isClient,
  },
];
