import { UnexpectedResponse, type AllocationListStub, type ApiClient, type Job } from '@steppe/api';
import { JOB_WIRE } from '@steppe/domain';
import { PRIVATE_PORTS_EVENT, privateLabels, privatePortsProblem } from '@steppe/domain/internal';
import { mapLimit } from '@steppe/runtime/internal';

const MAX_NAMED = 3;
const PARALLEL_READS = 8;

/**
 * Whether the instances of an app's web process admit only the region's machines.
 * @param isServed - whether the ingress serves the app's namespace
 */
export function hasPrivatePort(job: Job | undefined, isServed = false): boolean {
  const decoded = job && JOB_WIRE.decode(job, 'Job');
  const web = decoded?.taskGroups.find(({ name }) => name === 'web');
  return decoded !== undefined && web !== undefined && privateLabels(decoded, web, isServed).includes('http');
}

/** Warns about the nodes that do not enforce the app's private port. */
export async function privatePortWarnings(
  client: ApiClient,
  job: Job | undefined,
  isServed = false,
): Promise<readonly string[]> {
  if (job === undefined || !hasPrivatePort(job, isServed)) return [];
  const all = await client.get('/v1/job/{id}/allocations', { id: job.ID });
  const running = all.filter(
    (each) => each.TaskGroup === 'web' && each.DesiredStatus === 'run' && each.ClientStatus === 'running',
  );
  const onePerNode = [...new Map(running.map((each) => [each.NodeID, each])).values()];
  const problems = await mapLimit(onePerNode, PARALLEL_READS, (each) => findProblem(client, each));
  return [...new Set(problems.filter((problem) => problem !== undefined))].map((problem) => {
    const names = onePerNode.filter((_, at) => problems[at] === problem).map(({ NodeName }) => NodeName);
    const more = names.length > MAX_NAMED ? ` and ${names.length - MAX_NAMED} more` : '';
    return `the port of the app is open to everybody who reaches the node ${names.slice(0, MAX_NAMED).join(', ')}${more}: ${problem}`;
  });
}

/**
 * Finds out why a node has not closed an allocation's private port. The task's event is read first, because not every
 * token may read nodes. A task that has outlived an upgrade has no such event.
 */
async function findProblem(client: ApiClient, { NodeID, TaskStates }: AllocationListStub): Promise<string | undefined> {
  const events = Object.values(TaskStates ?? {}).flatMap(({ Events }) => Events ?? []);
  const last = events.findLast(({ Type }) => Type === PRIVATE_PORTS_EVENT);
  if (last !== undefined) return last.Details?.['problem'];
  try {
    return privatePortsProblem((await client.get('/v1/node/{id}', { id: NodeID })).Attributes);
  } catch (error) {
    if (error instanceof UnexpectedResponse) return undefined;
    throw error;
  }
}
