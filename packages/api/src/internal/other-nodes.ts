import type { ApiClient } from '../api-client.js';
import type { Allocation, Job, NodeListStub, TaskGroup } from '../generated/paths.js';

/** Each node costs two requests. Among more, one probably has room. */
const MAX_EXAMINED = 20;

type Reader = Pick<ApiClient, 'get'>;

/** What a node has besides its resources in the list. */
interface Load {
  readonly attributes: Readonly<Record<string, string>>;
  readonly allocations: Allocation[];
}

/**
 * The nodes that could take work from a drained one. It checks less than the scheduler, and only what the token can see,
 * so it may find room where there is none, but not the reverse.
 */
export class OtherNodes {
  readonly #client: Reader;
  readonly #drainedId: string;
  readonly #loads = new Map<string, Load>();
  #open: readonly NodeListStub[] | undefined;

  constructor(client: Reader, drainedId: string) {
    this.#client = client;
    this.#drainedId = drainedId;
  }

  /** Whether one has all these host volumes. */
  async haveVolumes(job: Job, sources: readonly string[]): Promise<boolean> {
    return (await this.#nodesOf(job)).some(({ HostVolumes }) => sources.every((name) => HostVolumes?.[name]));
  }

  /** Finds room for a copy of an allocation, which later calls count as taken. */
  async reserve(allocation: Allocation, job: Job, group: TaskGroup): Promise<boolean> {
    const nodes = (await this.#nodesOf(job)).filter(({ Drivers }) =>
      (group.Tasks ?? []).every(({ Driver }) => Drivers[Driver]?.Healthy),
    );
    for (const node of nodes.slice(0, MAX_EXAMINED)) {
      const { attributes, allocations } = await this.#loadOf(node.ID);
      if (!meetsConstraints(attributes, job) || hasPortTaken(group, allocations)) continue;
      if (!fits([...allocations, allocation], node)) continue;
      allocations.push(allocation);
      return true;
    }
    return nodes.length > MAX_EXAMINED;
  }

  async #nodesOf({ NodePool: pool, Datacenters }: Job): Promise<readonly NodeListStub[]> {
    this.#open ??= (await this.#client.get('/v1/nodes', { resources: true })).filter(
      (node) => node.ID !== this.#drainedId && node.Status === 'ready' && node.SchedulingEligibility === 'eligible',
    );
    return this.#open.filter(
      ({ NodePool, Datacenter }) =>
        ['', 'all', NodePool].includes(pool) &&
        (Datacenters ?? ['*']).some((name) => name === Datacenter || name.includes('*')),
    );
  }

  async #loadOf(id: string): Promise<Load> {
    const known = this.#loads.get(id);
    if (known !== undefined) return known;
    const [node, all] = await Promise.all([
      this.#client.get('/v1/node/{id}', { id }),
      this.#client.get('/v1/node/{id}/allocations', { id }),
    ]);
    const load = { attributes: node.Attributes, allocations: (all ?? []).filter(isLive) };
    this.#loads.set(id, load);
    return load;
  }
}

export const isLive = ({ DesiredStatus, ClientStatus }: Pick<Allocation, 'DesiredStatus' | 'ClientStatus'>): boolean =>
  DesiredStatus === 'run' && ['pending', 'running'].includes(ClientStatus);

/** Only the plain comparisons, with which an app asks for its platform. */
const meetsConstraints = (attributes: Load['attributes'], { Constraints }: Job): boolean =>
  (Constraints ?? []).every(({ LTarget, Operand, RTarget }) => {
    const name = /^\$\{attr\.(.+)\}$/.exec(LTarget)?.[1];
    return name === undefined || Operand !== '=' || attributes[name] === RTarget;
  });

function hasPortTaken({ Networks }: TaskGroup, allocations: readonly Allocation[]): boolean {
  const taken = allocations.flatMap(({ AllocatedResources }) => AllocatedResources?.Shared?.Ports ?? []);
  const wanted = (Networks ?? []).flatMap(({ ReservedPorts }) => ReservedPorts ?? []);
  return wanted.some((port) => !port.IgnoreCollision && taken.some(({ Value }) => Value === port.Value));
}

function fits(
  allocations: readonly Allocation[],
  { NodeResources: all, ReservedResources: kept }: NodeListStub,
): boolean {
  if (all === null) return true;
  let [cpu, memory] = [kept?.Cpu.CpuShares ?? 0, kept?.Memory.MemoryMB ?? 0];
  for (const task of allocations.flatMap(({ AllocatedResources }) => Object.values(AllocatedResources?.Tasks ?? {}))) {
    cpu += task.Cpu.CpuShares;
    memory += task.Memory.MemoryMB;
  }
  return cpu <= all.Cpu.CpuShares && memory <= all.Memory.MemoryMB;
}
