// This module has the upgrade notes about the effects of safe defaults on jobs.
import { policyName } from '@steppe/apps/internal';
import { JOB_WIRE, type Job, type Task } from '@steppe/domain';
import {
  BACKUPS_NAMESPACE,
  hostNetworkProblems,
  isIngress,
  isOwnNamespace,
  listedLabels,
  privateLabels,
} from '@steppe/domain/internal';
import { describeDefault } from '../defaults/safe-default.js';
import { concernsJob, TASK_DEFAULTS } from '../defaults/task-defaults.js';
import type { JobNote, Machine, Note } from './note.js';
import type { RegionFacts } from './region-facts.js';
import { hasReference } from './unresolved-references.js';

type Test = (job: Job, region: RegionFacts) => boolean;

const DECODED = new WeakMap<object, Job>();
const OPEN_PORTS_ADVICE =
  'write meta { steppe_private_ports = "" } in the group, or deploy the app with -private-port=false of this version';

const note = (test: Test, text: string): JobNote => ({
  version: '0.7.0',
  applies: (json, region) => {
    const job = DECODED.get(json) ?? JOB_WIRE.decode(json, 'Job');
    DECODED.set(json, job);
    return test(job, region);
  },
  isGeneral: true,
  needsAction: true,
  text,
});
const obstacle = (test: Test, text: string): JobNote => ({ ...note(test, text), isObstacle: true });
const anyTask =
  (test: (task: Task) => boolean): Test =>
  ({ taskGroups }) =>
    taskGroups.some(({ tasks }) => tasks.some(test));

const HOST_NETWORK_BAN =
  'Its namespace bans the network mode "host", which a group without a network block uses. Add network { mode = "bridge" } and remove network_mode, or lift the ban.';
const isTemplate = ({ periodic, parameterized }: Job): boolean => (periodic ?? parameterized) !== undefined;
const violatesBan: Test = (job, { namespaces }) =>
  hostNetworkProblems(
    job,
    namespaces.find(({ name }) => name === job.namespace),
  ).length > 0;

const SHARED = /reader-only|multi-node-multi-writer/;

export const DEFAULT_NOTES: readonly JobNote[] = [
  obstacle(
    (job, region) => isTemplate(job) && violatesBan(job, region),
    `${HOST_NETWORK_BAN} The job would no longer be launched.`,
  ),
  note(
    (job, region) => !isTemplate(job) && violatesBan(job, region),
    `${HOST_NETWORK_BAN} The job keeps running, but cannot be changed or scaled until then.`,
  ),
  obstacle(
    (job, { served, unfiltered }) =>
      unfiltered.has(`${job.namespace}/${job.id}`) &&
      !isIngress(job.namespace, job.id) &&
      job.taskGroups.some((group) => privateLabels(job, group, served.includes(job.namespace)).length > 0),
    `It has private ports on a node that cannot close them, where it can no longer be placed. Run that agent as root, with nft and ip; or ${OPEN_PORTS_ADVICE}.`,
  ),
  obstacle(
    (job, region) => hasReference(job, region, 'missing'),
    'A task does not start while a reference such as ${meta.rack} or ${secret.NAME.KEY} has no value, and this job has one. Define it or remove it; for that text itself, write $$${name} in config.',
  ),
  note(
    (job, region) => hasReference(job, region, 'unknown'),
    "A task does not start while a reference has no value. Make sure that its secrets have all keys that it names, and that its templates, its node or that node's env.allowlist give it all other names in its config.",
  ),
  // A node of 0.6.0 does not show whether its operator has chosen a setting. So these are only notes, and only the
  // check on the node's own machine can stop the upgrade.
  ...TASK_DEFAULTS.map((each) =>
    note(
      (job, { nodes, ownNodes }) =>
        concernsJob(each, job) &&
        nodes
          ?.filter((node) => !ownNodes.includes(node['node.name'] ?? ''))
          .some((node) => each.unenforcedIf[1].test(node[each.unenforcedIf[0]] ?? '')) !== false,
      `A task can fail at its next start on another node. Run this check on each node, which shows whether this rule applies there: ${describeDefault(each)}`,
    ),
  ),
  note(
    (job, { served }) =>
      job.taskGroups.some(
        (group) => privateLabels(job, group, served.includes(job.namespace)).length > listedLabels(job, group).length,
      ),
    `An upgraded node closes the ports behind the ingress to hosts outside the region. If such hosts call them directly, ${OPEN_PORTS_ADVICE}.`,
  ),
  note(
    ({ taskGroups }) =>
      taskGroups.some(({ volumes }) => Object.values(volumes).some((each) => each.mountOptions?.mountFlags.length)),
    "A job can only add restrictions, such as ro or noatime, to the mount flags of a CSI volume. Its next mount fails for any other flag, unless mount_options of the volume's file has it too.",
  ),
  note(
    ({ taskGroups }) =>
      taskGroups.some(
        ({ volumes, disconnect }) =>
          !disconnect?.stopOnClientAfterMs &&
          Object.values(volumes).some(
            ({ type, readOnly, accessMode }) => type === 'csi' && !readOnly && !SHARED.test(accessMode),
          ),
      ),
    'If the plugin of its CSI volume has no attach step, a replacement now waits until the lost node returns, or until `steppe volume detach -force`. For automatic failover, add disconnect { stop_on_client_after = "1m" }.',
  ),
  note(
    ({ namespace, id }, { policies, jobs }) =>
      policies.includes(policyName({ namespace, app: id })) &&
      (namespace === 'default' || jobs.some((other) => other.Namespace === namespace && other.ID.split('/')[0] !== id)),
    'The CI token of this app reaches the other jobs of its namespace, and `steppe connection export -app` now refuses that without -shared-namespace. Move the app to a namespace of its own, and delete the policy of that token.',
  ),
  note(
    anyTask(({ artifacts }) => artifacts.some(({ source }) => /^(?:git::)?http:/.test(source))),
    'A download over plain HTTP gets no login from the .netrc of its node, unless that has client { artifact { credential_hosts = ["http://HOST"] } }.',
  ),
  note(
    anyTask(({ templates }) => templates.some(({ env, data }) => env && /=[^\s"'#=]*#/.test(data))),
    'In a template with env = true, a # directly after a value is now part of it. Put a space before a comment.',
  ),
  note(
    ({ namespace }) => isOwnNamespace(namespace) && namespace !== BACKUPS_NAMESPACE,
    'In the namespace of this job, a policy for namespace "*" now grants only list-jobs and read-job. Give those who need more a rule with its exact name.',
  ),
];

export const VAULT_NOTE: Note<Machine> = {
  version: '0.7.0',
  applies: ({ config }) => config.server.enabled && config.vault.some(({ enabled }) => enabled),
  isGeneral: true,
  text: "The policy that `steppe setup vault` has written lets tasks list the names of other namespaces' secrets. Repeat that command with -overwrite, because no agent has a token of Vault.",
};
