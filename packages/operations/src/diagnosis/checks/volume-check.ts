import type { NodeListStub } from '@steppe/api';
import { shellWord } from '@steppe/command-line';
import { isConnected } from '../conditions/node-conditions.js';
import { valueOf } from '../facts/fact.js';
import { hasLeft } from '../facts/region-facts.js';
import type { AbsentVolume } from '../facts/job-health-rows.js';
import { OTHER_NAMESPACES } from '../subject.js';
import { given, withRemedies, type Check, type Diagnosis } from './check.js';
import { describeJob } from './job-checks.js';
import { START_AGENT, successorFinder } from './node-checks.js';

const THEN = 'The job then starts by itself. A new volume of that name would be empty.';
const RESTORE = "Copy the data from that machine's disk or a backup to a ready node. Only then";

const REMEDIES = {
  stopped: `${START_AGENT} ${THEN} If the machine is gone for good, run \`steppe node evict NODE_ID\`, and doctor again.`,
  left: `${START_AGENT} A new volume of that name would be empty. If its data was deleted, restore the volume from a backup: run \`steppe node evict NODE_ID\`, and doctor again for the steps.`,
  draining: `When the node may work again, run \`steppe node drain -disable NODE_ID\`. ${THEN}`,
  ineligible: `When the node may work again, run \`steppe node eligibility -enable NODE_ID\`. ${THEN}`,
  unready: `Follow the remedy of nodes.resources for that node. ${THEN}`,
  excluded: `Change the node_pool, datacenters or constraints of the job to match \`steppe node status -verbose NODE_ID\`. ${THEN}`,
  'lost-dynamic': `Run \`steppe backups restore -namespace=NAMESPACE JOB\`. Without scheduled backups: ${RESTORE.toLowerCase()} run \`steppe volume register -namespace=NAMESPACE FILE\` with the same name and the new node_id and host_path, and \`steppe volume delete -namespace=NAMESPACE -force VOLUME_ID\` for the old volume.`,
  'lost-static': `${RESTORE} give that node a host_volume block of the same name, and restart its agent.`,
};

function kindOf(
  { ID, NodeStatus }: AbsentVolume,
  node: NodeListStub | undefined,
  successor: NodeListStub | undefined,
): keyof typeof REMEDIES {
  if (NodeStatus === 'removed' || successor !== undefined) return ID === '' ? 'lost-static' : 'lost-dynamic';
  if (node !== undefined && !isConnected(node) && hasLeft(node)) return 'left';
  if (NodeStatus === 'draining' || NodeStatus === 'ineligible') return NodeStatus;
  if (NodeStatus === 'initializing' || NodeStatus === 'under disk pressure') return 'unready';
  return NodeStatus === 'disconnected' || NodeStatus.startsWith('down') ? 'stopped' : 'excluded';
}

function noteFor(kind: keyof typeof REMEDIES, successor: NodeListStub | undefined): string {
  if (successor !== undefined) return '. The newer node of that name does not have the volume';
  return kind === 'left' ? '. That node has left the cluster' : '';
}

/** Finds jobs whose data is on a node that they cannot use. No remedy may start a job on an empty volume. */
export const VOLUME_CHECK: Check = withRemedies('jobs.volumes', REMEDIES, ({ region }) => {
  const nodes = valueOf(region.nodes) ?? [];
  const successorOf = successorFinder(nodes);
  return given(region.jobs, (jobs) => [
    ...jobs.flatMap((job): readonly Diagnosis<keyof typeof REMEDIES>[] => {
      const { volume, status } = job;
      if (volume === undefined) return [];
      const node = nodes.find(({ ID }) => ID === volume.NodeID);
      const successor = node && successorOf(node);
      const kind = kindOf(volume, node, successor);
      const note = noteFor(kind, successor);
      const { subject, cause, causeWithOutput = cause, values } = describeJob(job);
      return [
        {
          kind,
          severity: status === 'failing' ? 'critical' : 'warning',
          subject,
          cause: cause + note,
          causeWithOutput: causeWithOutput + note,
          values: { ...values, VOLUME_ID: shellWord(volume.ID), NODE_ID: shellWord(volume.NodeID || 'NODE_ID') },
        },
      ];
    }),
    ...given(region.seesAllJobs, () => [], OTHER_NAMESPACES),
  ]);
});
