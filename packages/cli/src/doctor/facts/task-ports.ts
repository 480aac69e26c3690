import type { Allocation, ApiClient, RequestOptions } from '@steppe/api';
import { isIngress, privateLabels } from '@steppe/domain/internal';

/** A port of a running allocation. */
export interface TaskPort {
  /** As `NAMESPACE/ID`. */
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
  return (allocations ?? []).filter(({ ClientStatus }) => ClientStatus === 'running').flatMap(portsOf);
}

function portsOf({ Namespace, JobID, Job, TaskGroup, AllocatedResources }: Allocation): readonly TaskPort[] {
  const group = Job?.TaskGroups?.find(({ Name }) => Name === TaskGroup);
  const labels = privateLabels(Job?.Meta, group?.Meta);
  const services = [group, ...(group?.Tasks ?? [])].flatMap((owner) => owner?.Services ?? []);
  return (AllocatedResources?.Shared?.Ports ?? []).map(({ Label = '', HostIP = '' }) => ({
    job: `${Namespace}/${Job?.ParentID || JobID}`,
    isOfIngress: isIngress(Namespace, JobID),
    label: Label,
    address: HostIP,
    isPrivate: labels.includes(Label),
    isService: services.some(({ PortLabel }) => PortLabel === Label),
  }));
}
