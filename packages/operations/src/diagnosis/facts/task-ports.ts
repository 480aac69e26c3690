import type { Allocation, ApiClient, RequestOptions } from '@steppe/api';
import { JOB_WIRE } from '@steppe/domain';
import { isIngress, portRolesOf } from '@steppe/domain/internal';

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
  const allocations = await client.get('/v1/node/{id}/allocations', { id, stale: true, brief: true }, options);
  const { Namespaces } = await client.get('/v1/steppe/ingress', { stale: true, namespace: '*' }, options);
  return (allocations ?? [])
    .filter(({ ClientStatus }) => ClientStatus === 'running')
    .flatMap((each) => portsOf(each, Namespaces));
}

function portsOf(
  { Namespace, JobID, Job, PortRoles, TaskGroup, AllocatedResources }: Allocation,
  served: readonly string[],
): readonly TaskPort[] {
  // Only servers of Steppe 0.6.0 send the job instead.
  const roles = PortRoles ?? portRolesOf(JOB_WIRE.decode(Job ?? {}, 'Job'), TaskGroup, served.includes(Namespace));
  return (AllocatedResources?.Shared?.Ports ?? []).map(({ Label = '', HostIP = '' }) => ({
    job: `${Namespace}/${roles.OwnerID}`,
    isOfIngress: isIngress(Namespace, JobID),
    label: Label,
    address: HostIP,
    isPrivate: roles.Private.includes(Label),
    isService: roles.Services.includes(Label),
  }));
}
