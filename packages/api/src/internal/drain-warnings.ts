import { isAppService, isIngress, marksOf } from '#app-marks';
import type { ApiClient } from '../api-client.js';

/** What a drain of a node would stop, and no other node can take over, as far as the token can see. */
export async function readDrainWarnings(client: Pick<ApiClient, 'get'>, id: string): Promise<readonly string[]> {
  const live = ((await client.get('/v1/node/{id}/allocations', { id })) ?? []).filter(
    ({ DesiredStatus, ClientStatus }) => DesiredStatus === 'run' && ['pending', 'running'].includes(ClientStatus),
  );
  const warnings = live.flatMap(({ Namespace, JobID, Job }) => {
    if (isIngress(Namespace, JobID))
      return 'The drain stops the ingress, and with it all domains and private addresses. Move it first with `steppe ingress enable -node=NODE`, in a namespace that it serves.';
    const hasVolume = Job?.TaskGroups?.some(({ Volumes }) =>
      Object.values(Volumes ?? {}).some(({ Type }) => Type === 'host'),
    );
    return Job && isAppService(marksOf(Job)) && hasVolume === true
      ? `The drain stops the app "${JobID}" in the namespace "${Namespace}". Its volume is on this node, so it is down until the node is eligible again.`
      : [];
  });
  return [...new Set(warnings)];
}
