import type { ApiClient } from '../api-client.js';
import type { Allocation, Job, NodeListStub } from '../generated/paths.js';

/** Each examined node costs two requests. If more nodes than this are eligible, one is assumed to have room. */
const MAX_EXAMINED_NODES = 20;

interface NodeDetails {
  readonly attributes: Readonly<Record<string, string>>;
  /** The live allocations of the node, and those that `reserve` has added. */
  readonly allocations: Allocation[];
}

/**
 * Estimates whether the other nodes can take the work of a node that is about to be drained. The scheduler cannot be
 * asked, because a plan needs the permission to submit the job, and knows nothing of a drain that has not begun.
 *
 * The estimate is good only for warnings. It compares pools, datacenters, host volumes, CPU, memory, and a job's `=`
 * constraints on attributes. It ignores everything else, such as drivers, ports, preemption, and the allocations that
 * the token may not read.
 */
export class SpareCapacity {
  readonly #client: Pick<ApiClient, 'get'>;
  readonly #drainedNodeId: string;
  readonly #details = new Map<string, NodeDetails>();
  #nodes: readonly NodeListStub[] | undefined;

  constructor(client: Pick<ApiClient, 'get'>, drainedNodeId: string) {
    this.#client = client;
    this.#drainedNodeId = drainedNodeId;
  }

  /** Whether another node has all of these host volumes. */
  async hasVolumes(job: Job, names: readonly string[]): Promise<boolean> {
    return (await this.#listEligible(job)).some(({ HostVolumes }) => names.every((name) => HostVolumes?.[name]));
  }

  /** Whether another node has room for the allocation. Later calls count that room as taken. */
  async reserve(job: Job, allocation: Allocation): Promise<boolean> {
    const nodes = await this.#listEligible(job);
    for (const node of nodes.slice(0, MAX_EXAMINED_NODES)) {
      const { attributes, allocations } = await this.#readDetails(node.ID);
      if (!meetsConstraints(attributes, job) || !fits([...allocations, allocation], node)) continue;
      allocations.push(allocation);
      return true;
    }
    return nodes.length > MAX_EXAMINED_NODES;
  }

  async #listEligible({ NodePool: pool, Datacenters }: Job): Promise<readonly NodeListStub[]> {
    this.#nodes ??= await this.#client.get('/v1/nodes', { resources: true });
    return this.#nodes.filter(
      (node) =>
        node.ID !== this.#drainedNodeId &&
        node.Status === 'ready' &&
        node.SchedulingEligibility === 'eligible' &&
        ['', 'all', node.NodePool].includes(pool) &&
        (Datacenters ?? ['*']).some((name) => name === node.Datacenter || name.includes('*')),
    );
  }

  async #readDetails(id: string): Promise<NodeDetails> {
    const cached = this.#details.get(id);
    if (cached !== undefined) return cached;
    const [node, allocations] = await Promise.all([
      this.#client.get('/v1/node/{id}', { id }),
      this.#client.get('/v1/node/{id}/allocations', { id }),
    ]);
    const details = { attributes: node.Attributes, allocations: (allocations ?? []).filter(isLive) };
    this.#details.set(id, details);
    return details;
  }
}

export const isLive = ({ DesiredStatus, ClientStatus }: Pick<Allocation, 'DesiredStatus' | 'ClientStatus'>): boolean =>
  DesiredStatus === 'run' && ['pending', 'running'].includes(ClientStatus);

/** Checks only the kind of constraint with which an app asks for its platform. */
const meetsConstraints = (attributes: NodeDetails['attributes'], { Constraints }: Job): boolean =>
  (Constraints ?? []).every(({ LTarget, Operand, RTarget }) => {
    const name = /^\$\{attr\.(.+)\}$/.exec(LTarget)?.[1];
    return name === undefined || Operand !== '=' || attributes[name] === RTarget;
  });

function fits(allocations: readonly Allocation[], { NodeResources, ReservedResources }: NodeListStub): boolean {
  if (NodeResources === null) return true;
  let cpu = ReservedResources?.Cpu.CpuShares ?? 0;
  let memory = ReservedResources?.Memory.MemoryMB ?? 0;
  for (const task of allocations.flatMap(({ AllocatedResources }) => Object.values(AllocatedResources?.Tasks ?? {}))) {
    cpu += task.Cpu.CpuShares;
    memory += task.Memory.MemoryMB;
  }
  return cpu <= NodeResources.Cpu.CpuShares && memory <= NodeResources.Memory.MemoryMB;
}
