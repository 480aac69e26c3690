import type { NodeListStub } from '@steppe/api';
import { PRIVATE_PORTS_META, privatePortsProblem, OUTER_ADDRESS_ATTRIBUTE } from '@steppe/domain/internal';
import { isPublicAddress } from '@steppe/values/internal';
import type { AgentFacts, AgentSettings } from '../facts/agent-facts.js';
import { valueOf } from '../facts/fact.js';
import type { RegionFacts } from '../facts/region-facts.js';
import type { TaskPort } from '../facts/task-ports.js';
import type { Subject } from '../subject.js';
import { eachAgent, settingsOf, type Check, type Finding } from './check.js';

const UNLESS = 'unless a firewall outside Steppe prevents that';
const MAX_NAMED = 5;

const REMEDIES = {
  AGENT_PORTS_OPEN:
    'On its machine, run `steppe start -close-ports` as root. For an agent that you have configured by hand, set close_ports = true, and restart it.',
  TASK_PORTS_OPEN: `If only the region should reach them, list their labels in the meta key ${PRIVATE_PORTS_META} of their groups, and run the jobs again.`,
  PRIVATE_PORTS_OPEN:
    'Install nftables and iproute2, and run its agent as root, with this version of Steppe. Until then, close those ports in the firewall of your provider.',
  TASK_PORTS_UNKNOWN: 'Repeat this command with a longer -timeout, or with a token that may read nodes and jobs.',
  TRAFFIC_UNENCRYPTED:
    'Give the machines their addresses in a private network or a WireGuard tunnel as -address: see "Running a cluster over WireGuard" in the manual. Or let those services use TLS.',
} as const;

/** A provider's firewall may make each of these harmless, so none of them affects the exit code. */
const finding = (kind: keyof typeof REMEDIES, subject: Subject, cause: string): Finding => ({
  severity: 'info',
  kind,
  subject,
  cause,
  remedy: REMEDIES[kind],
});

function list(items: readonly string[]): string {
  const distinct = [...new Set(items)].toSorted();
  const rest = distinct.length - MAX_NAMED;
  return `${distinct.slice(0, MAX_NAMED).join(', ')}${rest > 0 ? ` and ${rest} more` : ''}`;
}

const named = (ports: readonly TaskPort[]): string => list(ports.map(({ job, label }) => `${label} of ${job}`));

const portsOf = ({ taskPorts }: AgentFacts): readonly TaskPort[] =>
  ((taskPorts && valueOf(taskPorts)) ?? []).filter(({ address }) => !/^(?:127\.|::1$)/.test(address));

function judgeAgentPorts({ openAddresses, memberName }: AgentSettings, { subject }: AgentFacts): readonly Finding[] {
  if (openAddresses.length === 0) return [];
  const ports = memberName === '' ? 'its HTTP port' : 'its ports for RPC, gossip and etcd';
  return [finding('AGENT_PORTS_OPEN', subject, `Any host can reach ${ports} at ${list(openAddresses)}, ${UNLESS}`)];
}

function judgeTaskPorts({ publicAddresses }: AgentSettings, agent: AgentFacts): readonly Finding[] {
  const { subject, taskPorts, attributes } = agent;
  if (taskPorts !== undefined && 'missing' in taskPorts)
    return [finding('TASK_PORTS_UNKNOWN', subject, `The ports of its tasks could not be read: ${taskPorts.missing}`)];
  const ports = portsOf(agent).filter(({ isOfIngress }) => !isOfIngress);
  const open = ports.filter(({ isPrivate }) => !isPrivate);
  const marked = ports.filter(({ isPrivate }) => isPrivate);
  const problem = attributes && 'value' in attributes ? privatePortsProblem(attributes.value) : undefined;
  const reach = `Any host can reach those on which tasks listen at ${list(publicAddresses)}, ${UNLESS}`;
  return [
    ...(open.length > 0
      ? [finding('TASK_PORTS_OPEN', subject, `These ports are not private: ${named(open)}. ${reach}`)]
      : []),
    ...(marked.length > 0 && problem !== undefined
      ? [
          finding(
            'PRIVATE_PORTS_OPEN',
            subject,
            `It cannot enforce the private ports ${named(marked)}: ${problem}. ${reach}`,
          ),
        ]
      : []),
  ];
}

function judgeTraffic(region: RegionFacts, { nodeId }: AgentSettings, agent: AgentFacts): readonly Finding[] {
  const nodes = (valueOf(region.nodes) ?? []).filter(({ Status }) => Status !== 'down');
  const own = nodes.find(({ ID }) => ID === nodeId);
  const others = nodes.filter(({ Address }) => Address !== own?.Address);
  const agentOf = ({ ID }: NodeListStub): AgentFacts | undefined =>
    region.agents.find((each) => valueOf(each.settings)?.nodeId === ID);
  const ingress = region.agents.filter((each) => portsOf(each).some(({ isOfIngress }) => isOfIngress));
  const ingressIds = new Set(ingress.map(({ settings }) => valueOf(settings)?.nodeId));
  const outerOf = (node: NodeListStub): string => {
    const { attributes } = agentOf(node) ?? {};
    return (attributes && valueOf(attributes)?.[OUTER_ADDRESS_ATTRIBUTE]) ?? '';
  };
  // Between networks, the ingress takes the outer address of a node whose services have a private one.
  const isRoutedOutside =
    own !== undefined &&
    isPublicAddress(outerOf(own) || own.Address) &&
    others.some((node) => ingressIds.has(node.ID) && [node, own].some((end) => end.Address === outerOf(end)));
  const services = portsOf(agent).filter(
    ({ isService, isOfIngress, address }) => isService && !isOfIngress && (isRoutedOutside || isPublicAddress(address)),
  );
  if (services.length === 0 || others.length === 0) return [];
  const cause = `The ingress and tasks on other nodes reach these ports over public addresses, and Steppe does not encrypt that traffic: ${named(services)}`;
  return [finding('TRAFFIC_UNENCRYPTED', agent.subject, cause)];
}

/**
 * These checks find ports and traffic that public addresses expose. An agent without such an address has no findings.
 */
export const EXPOSURE_CHECKS: readonly Check[] = [
  {
    id: 'security.ports',
    judge: ({ region }) =>
      eachAgent(region, settingsOf, (settings, agent) => [
        ...judgeAgentPorts(settings, agent),
        ...judgeTaskPorts(settings, agent),
      ]),
  },
  {
    id: 'security.traffic',
    judge: ({ region }) => eachAgent(region, settingsOf, (settings, agent) => judgeTraffic(region, settings, agent)),
  },
];
