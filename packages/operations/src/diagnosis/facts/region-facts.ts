import type {
  AgentMember,
  ApiClient,
  CSIPlugin,
  CSIVolumeListStub,
  FailingApp,
  NodeListStub,
  OperatorHealthReply,
} from '@steppe/api';
import { createClient, type ConnectionOptions } from '@steppe/api/node';
import type { DomainFacts } from '@steppe/apps/internal';
import { DEPARTURE_MESSAGE } from '@steppe/domain/internal';
import { mapLimit } from '@steppe/runtime/internal';
import type { BackupRecords } from '../../backups/backup-records.js';
import { agentAt, nodeSubject, serverSubject, type Subject } from '../subject.js';
import { readHealth, type AgentFacts, type AgentTarget, type CheckResult } from './agent-facts.js';
import type { Deadline } from './deadline.js';
import { valueOf, type Fact, type Missing } from './fact.js';
import { unhealthyIn, type HealthRow, type UnhealthyJob } from './job-health-rows.js';
import { RegionReader, type AppFacts, type LeaderAnswer } from './region-reader.js';

export interface RegionFacts {
  /** The address of the agent that was asked first, without any credentials in it. */
  readonly address: string;
  readonly health: Fact<readonly CheckResult[]>;
  readonly leader: Fact<LeaderAnswer>;
  readonly servers: Fact<readonly AgentMember[]>;
  readonly autopilot: Fact<OperatorHealthReply>;
  /**
   * Names of the servers that count towards the quorum; read only while autopilot cannot tell, for lack of a leader.
   */
  readonly voters?: readonly string[] | undefined;
  readonly nodes: Fact<readonly NodeListStub[]>;
  readonly jobs: Fact<readonly UnhealthyJob[]>;
  /** The rows from which `jobs` follows, including those of healthy jobs. */
  readonly jobHealth?: readonly HealthRow[] | undefined;
  /** The namespaces that have more jobs, apps or volumes than were read. */
  readonly oversized?: ReadonlySet<string>;
  /** This fact is missing if `jobs` may cover only some namespaces. */
  readonly seesAllJobs: Fact<unknown>;
  /** The plugins that have fewer healthy instances than expected. */
  readonly csiPlugins: Fact<readonly CSIPlugin[]>;
  readonly csiVolumes: Fact<readonly CSIVolumeListStub[]>;
  readonly domains?: DomainFacts | undefined;
  readonly failingApps?: Fact<readonly FailingApp[]> | undefined;
  readonly apps?: Fact<readonly AppFacts[]>;
  readonly backups?: Fact<BackupRecords>;
  /** The alive servers, and the nodes that were asked; each agent once. */
  readonly agents: readonly AgentFacts[];
  /** The number of connected nodes outside the sample. */
  readonly unaskedNodes: number;
}

export const NODE_SAMPLE = 25;
/** This stays well below an agent's limit on connections from one address. */
const CONCURRENCY = 16;

/** The drain's message remains after the node returns, but the node is then eligible. */
export const hasLeft = ({ LastDrain, SchedulingEligibility }: NodeListStub): boolean =>
  LastDrain?.Meta?.['message'] === DEPARTURE_MESSAGE && SchedulingEligibility === 'ineligible';

/** Returns the IDs of the nodes that are connected to no server. The error that says so is Nomad's, and has no code. */
export const unconnectedNodeIds = (agents: readonly AgentFacts[]): ReadonlySet<string> =>
  new Set(
    agents
      .filter(({ settings }) => 'missing' in settings && settings.missing.includes('No path to node'))
      .flatMap(({ subject }) => subject.id ?? []),
  );

/** The stored list of voters may lack the name of one that is absent. */
export const serverName = ({ ID, Name }: { readonly ID: string; readonly Name: string }): string =>
  Name === '(unknown)' ? ID : Name;

export async function collectRegionFacts(
  connection: ConnectionOptions,
  { allNodes, readerFor }: { readonly allNodes: boolean; readonly readerFor?: (client: ApiClient) => RegionReader },
  deadline: Deadline,
): Promise<RegionFacts> {
  const client = createClient({ ...connection, retries: 0 }, connection.environment);
  const address = connection.address.replace(/(^|\/\/)[^/]*@/, '$1');
  // With another region, a server reports that it has no path there.
  const direct = createClient({ ...connection, region: '', retries: 0 }, withoutRegion(connection.environment));
  const health = await deadline.attempt((options) => readHealth(direct, options));
  if ('missing' in health) return unreachable(address, health);

  const reader = readerFor?.(client) ?? new RegionReader(client, deadline);
  const reading = { leader: reader.leader(), servers: reader.servers(connection.region), nodes: reader.nodes() };
  const ask = async (subject: Subject, target: AgentTarget): Promise<AgentFacts> => ({
    subject,
    ...(await reader.agent(target)),
  });
  const askServer = ({ Name }: AgentMember): Promise<AgentFacts> => ask(serverSubject(Name), { server_id: Name });
  const askNode = (node: NodeListStub): Promise<AgentFacts> => ask(nodeSubject(node), { node_id: node.ID });
  const connected = reading.nodes.then((nodes) => connectedNodes(valueOf(nodes) ?? []));
  const sample = connected.then((nodes) => (allNodes ? nodes : nodes.slice(0, NODE_SAMPLE)));
  const domains = reader.domains();
  const failingApps = domains.then((ingress) => ingress && reader.failingApps(ingress));
  const apps = reader.apps();
  const backups = reader.backups();
  const [voters, autopilot, jobs, seesAllJobs, csiPlugins, csiVolumes, first, servers, nodes] = await Promise.all([
    reading.leader.then((leader) => (valueOf(leader)?.address === '' ? readVoters(reader) : undefined)),
    reading.leader.then((leader) =>
      valueOf(leader)?.address === '' ? { missing: 'the region has no leader' } : reader.autopilot(),
    ),
    reader.jobHealth(),
    reader.probeAllJobs(),
    reader.degradedCsiPlugins(),
    reader.csiVolumes(),
    ask(agentAt(address), {}),
    reading.servers.then((all) =>
      mapLimit(
        (valueOf(all) ?? []).filter(({ Status }) => Status === 'alive'),
        CONCURRENCY,
        askServer,
      ),
    ),
    sample.then((chosen) => mapLimit(chosen, CONCURRENCY, askNode)),
  ]);
  return withDepartures({
    address,
    health,
    leader: await reading.leader,
    servers: await reading.servers,
    nodes: await reading.nodes,
    autopilot,
    voters,
    jobs: 'missing' in jobs ? jobs : { value: unhealthyIn(jobs.value) },
    jobHealth: valueOf(jobs),
    oversized: reader.oversized,
    seesAllJobs,
    csiPlugins,
    csiVolumes,
    domains: await domains,
    failingApps: await failingApps,
    apps: await apps,
    backups: await backups,
    agents: distinct([...servers, ...nodes, ...(isElsewhere(first, connection.region) ? [] : [first])]),
    unaskedNodes: (await connected).length - nodes.length,
  });
}

/** Counts a node that has left as down, although it stays `ready` until its heartbeat is overdue. */
function withDepartures(region: RegionFacts): RegionFacts {
  const nodes = valueOf(region.nodes);
  if (nodes === undefined) return region;
  const unconnected = unconnectedNodeIds(region.agents);
  const isGone = (node: NodeListStub): boolean =>
    hasLeft(node) && !node.Drain && (node.Unheard === true || unconnected.has(node.ID));
  const gone = new Set(nodes.filter(isGone).map(({ ID }) => ID));
  const settle = (node: NodeListStub): NodeListStub =>
    isGone(node) ? { ...node, Status: 'down', Unheard: false } : node;
  return {
    ...region,
    nodes: { value: nodes.map(settle) },
    agents: region.agents.filter(({ subject }) => subject.kind !== 'node' || !gone.has(subject.id ?? '')),
  };
}

const readVoters = async (reader: RegionReader): Promise<readonly string[] | undefined> =>
  valueOf(await reader.peers())
    ?.filter(({ Voter }) => Voter)
    .map(({ ID, Node }) => serverName({ ID, Name: Node }));

const withoutRegion = (environment: ConnectionOptions['environment']): ConnectionOptions['environment'] => ({
  ...environment,
  STEPPE_REGION: '',
});

function unreachable(address: string, health: Missing): RegionFacts {
  const missing = { missing: 'no agent answers' };
  const facts = {
    leader: missing,
    servers: missing,
    autopilot: missing,
    nodes: missing,
    jobs: missing,
    seesAllJobs: missing,
    csiPlugins: missing,
    csiVolumes: missing,
  };
  return { address, health, ...facts, agents: [], unaskedNodes: 0 };
}

/**
 * Nodes that are initializing or may have left come first. The others keep their order, so that each run samples the
 * same ones.
 */
const connectedNodes = (nodes: readonly NodeListStub[]): readonly NodeListStub[] => [
  ...nodes.filter(({ Status }) => Status === 'initializing'),
  ...nodes.filter(({ Status }) => Status === 'ready').toSorted((a, b) => Number(hasLeft(b)) - Number(hasLeft(a))),
];

const isElsewhere = ({ settings }: AgentFacts, region: string): boolean =>
  region !== '' && (valueOf(settings)?.region ?? region) !== region;

/** Drops the later entries for an agent with both roles, and for the agent at the address. */
function distinct(agents: readonly AgentFacts[]): readonly AgentFacts[] {
  const seen = new Set<string>();
  return agents.filter(({ settings }) => {
    const { memberName = '', nodeId = '' } = valueOf(settings) ?? {};
    const names = [memberName, nodeId].filter((name) => name !== '');
    const isNew = !names.some((name) => seen.has(name));
    for (const name of names) seen.add(name);
    return isNew;
  });
}
