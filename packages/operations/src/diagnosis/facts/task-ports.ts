import type { Allocation, ApiClient, RequestOptions } from '@steppe/api';
import { JOB_WIRE } from '@steppe/domain';
import { isIngress, privateLabels, servicesOfGroup } from '@steppe/domain/internal';

/** A port of a running allocation. */
export interface TaskPort {
  /** The job has the form `NAMESPACE/ID`. */
  readonly job: string;
  readonly isOfIngress: boolean;
  readonly label: string;
  readonly address: string;
  readonly isPrivate: boolean;
  /** Whether a service tells other nodes about it. */
  readonly isService: boolean;
}

export async function readTaskPorts(
  client: ApiClient,
  id: string,
  options: RequestOptions,
): Promise<readonly TaskPort[]> {
  const allocations = await client.get('/v1/node/{id}/allocations', { id, stale: true }, options);
  const { Namespaces } = await client.get('/v1/steppe/ingress', { stale: true, namespace: '*' }, options);
  return (allocations ?? [])
    .filter(({ ClientStatus }) => ClientStatus === 'running')
    .flatMap((each) => portsOf(each, Namespaces));
}

function portsOf(
  { Namespace, JobID, Job, TaskGroup, AllocatedResources }: Allocation,
  served: readonly string[],
): readonly TaskPort[] {
  const job = JOB_WIRE.decode(Job ?? {}, 'Job');
  const group = job.taskGroups.find(({ name }) => name === TaskGroup);
  if (group === undefined) return [];
  const labels = privateLabels(job, group, served.includes(Namespace));
  return (AllocatedResources?.Shared?.Ports ?? []).map(({ Label = '', HostIP = '' }) => ({
    job: `${Namespace}/${Job?.ParentID || JobID}`,
    isOfIngress: isIngress(Namespace, JobID),
    label: Label,
    address: HostIP,
    isPrivate: labels.includes(Label),
    isService: servicesOfGroup(group).some(({ portLabel }) => portLabel === Label),
  }));
}
