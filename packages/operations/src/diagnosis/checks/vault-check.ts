import type { AgentFacts } from '../facts/agent-facts.js';
import { valueOf } from '../facts/fact.js';
import type { RegionFacts } from '../facts/region-facts.js';
import { REGION } from '../subject.js';
import { given, isServer, withRemedies, type Check, type Diagnosis, type Gap } from './check.js';

const REMEDIES = {
  server: 'Give it the vault block that `steppe setup vault` prints, and restart it.',
  clients: 'Give the clients a vault block with enabled = true and the address of Vault, and restart them.',
  unreachable:
    'Check vault.address and the TLS settings of its vault block; its log has the error. Restart the agent after a change. An agent from before the support for Vault needs an upgrade.',
};

type Outcome = Diagnosis<keyof typeof REMEDIES> | Gap;

const hasVault = ({ settings }: AgentFacts): boolean => valueOf(settings)?.hasVault === true;

/** Each server admits jobs by its own configuration while it is the leader. */
function serverFindings({ agents }: RegionFacts): readonly Outcome[] {
  const servers = agents.filter((agent) => isServer(agent) && 'value' in agent.settings);
  const cause = servers.some(hasVault) ? 'other servers have it' : 'nodes have it';
  return servers
    .filter((server) => !hasVault(server))
    .map(({ subject }) => ({
      severity: 'warning',
      subject,
      cause: `Vault is not enabled although ${cause}, so it refuses jobs with a vault block`,
      kind: 'server',
    }));
}

function regionFindings({ agents, nodes }: RegionFacts): readonly Outcome[] {
  if (valueOf(nodes)?.length === 0 || agents.some((agent) => hasVault(agent) && agent.attributes !== undefined))
    return [];
  // The nodes with Vault may be down, or outside the sample.
  const answers = agents.filter(({ attributes }) => attributes !== undefined).length;
  if ('missing' in nodes || answers < nodes.value.length || agents.some(({ settings }) => 'missing' in settings)) {
    return [{ reason: 'no node that answered has Vault enabled, but not all were asked or answered' }];
  }
  return [
    {
      severity: 'warning',
      subject: REGION,
      cause: 'Vault is enabled on servers but on no node, so tasks with a vault block cannot be placed',
      kind: 'clients',
    },
  ];
}

function nodeFindings({ subject, attributes }: AgentFacts): readonly Outcome[] {
  if (attributes === undefined) return [];
  const finding: Outcome = {
    severity: 'warning',
    subject,
    cause: 'It has Vault enabled but has not reached it, so it gets no tasks with a vault block',
    kind: 'unreachable',
  };
  return given(attributes, (values) => ('vault.version' in values ? [] : [finding]), subject);
}

export const VAULT_CHECK: Check = {
  applies: ({ region }) => region.agents.some(hasVault),
  ...withRemedies('nodes.vault', REMEDIES, ({ region }) => [
    ...serverFindings(region),
    ...regionFindings(region),
    ...region.agents.filter(hasVault).flatMap(nodeFindings),
  ]),
};
