import type { AgentSettings } from '../facts/agent-facts.js';
import { NOT_SUPPORTED } from '../facts/region-reader.js';
import type { Subject } from '../subject.js';
import { eachAgent, eachServer, settingsOf, type Check, type Finding, type Outcome } from './check.js';

type Lack = Pick<Finding, 'cause' | 'remedy'>;

const DEVELOPMENT = 'None for a development agent. `steppe init` sets up a secure cluster.';

const lacking = (subject: Subject, { isDev }: AgentSettings, lack: Lack): readonly Outcome[] => [
  isDev
    ? { severity: 'info', subject, cause: lack.cause, remedy: DEVELOPMENT }
    : { severity: 'warning', subject, ...lack },
];

const TLS_REMEDY =
  'Create certificates with `steppe tls ca create` and `steppe tls cert create`, name them in a tls block with http = true and rpc = true on every agent, and restart the agents.';
const NO_GOSSIP_KEY: Lack = {
  cause: 'Gossip is not encrypted, so anyone who reaches its port can add and remove servers',
  remedy:
    'Set server.encrypt on all servers to one key from `steppe operator gossip keyring generate`, remove insecure = true, and restart them together. Without TLS, first set client.key on all clients to what `steppe operator gossip keyring client-key KEY` prints, and restart them with the servers.',
};
const NO_ACL: Lack = {
  cause:
    'ACLs are disabled, so every process on its machine can run jobs and read variables, and with acl { enabled = false } every host',
  remedy: 'Set acl { enabled = true } on every agent, restart the agents, and run `steppe acl bootstrap`.',
};
const OPEN_PROFILES: Lack = {
  cause: 'With enable_debug, anyone who reaches its API can profile it and read its command line, without a token',
  remedy: 'Remove enable_debug, and restart the agent. A token can take profiles without that setting.',
};
const NO_STATE_SECRET: Lack = {
  cause: 'It has no state secret, so its data and snapshots contain the keys of all variables',
  remedy:
    'Write the output of `openssl rand -base64 32` to a file, name it in server.state.secret_file on all servers, restart them, and run `steppe operator root keyring rotate -full`. Keep a copy.',
};

function tlsCause({ hasHttpTls, hasRpcTls }: AgentSettings): string {
  if (hasRpcTls) return 'Its HTTP API has no TLS, so tokens cross the network in plain text';
  return `${hasHttpTls ? 'Its RPC has no' : 'Neither its HTTP API nor its RPC has'} TLS, so tokens and variables cross the network in plain text`;
}

export const SECURITY_CHECKS: readonly Check[] = [
  {
    id: 'security.tls',
    judge: ({ region }) =>
      eachAgent(region, settingsOf, (settings, { subject }) =>
        settings.hasHttpTls && settings.hasRpcTls
          ? []
          : lacking(subject, settings, { cause: tlsCause(settings), remedy: TLS_REMEDY }),
      ),
  },
  {
    id: 'security.gossip',
    judge: ({ region }) =>
      eachServer(region, settingsOf, (settings, { subject }) =>
        settings.isGossipOpen ? lacking(subject, settings, NO_GOSSIP_KEY) : [],
      ),
  },
  {
    id: 'security.acl',
    judge: ({ region }) =>
      eachAgent(region, settingsOf, (settings, { subject }) =>
        settings.hasAcl && !settings.hasDebug
          ? []
          : lacking(subject, settings, settings.hasAcl ? OPEN_PROFILES : NO_ACL),
      ),
  },
  {
    id: 'security.state-secret',
    judge: ({ region }) =>
      eachServer(region, settingsOf, (settings, { subject }) => {
        if (settings.state === undefined) return [{ subject, reason: NOT_SUPPORTED }];
        return settings.state.isEncrypted ? [] : lacking(subject, settings, NO_STATE_SECRET);
      }),
  },
];
