import type { EffectiveSettings, SettingRow, UnsupportedSettings } from './setting-row.js';

const JOB = 'job';
const GROUP = 'job.group';
const TASK = 'job.group.task';

/** The paths of some keys in each of some blocks. @param names - separated by spaces */
const at = (blocks: string | readonly string[], names: string): readonly string[] =>
  [blocks].flat().flatMap((path) => names.split(' ').map((name) => `${path}.${name}`));

const inside = (name: string, ...blocks: readonly string[]): readonly string[] => at(blocks, name);

const testedIn =
  (file: string) =>
  (name: string, ...keys: readonly (readonly string[])[]): EffectiveSettings => ({
    keys: keys.flat(),
    effect: { file: `test/src/${file}.test.ts`, name },
  });
const placement = testedIn('settings/job-placement.system');
const policies = testedIn('settings/job-policies.system');
const tasks = testedIn('settings/job-tasks.system');
const vault = testedIn('vault/tokens.system');

const withOutcome =
  (outcome: UnsupportedSettings['outcome']) =>
  (note: string, ...keys: readonly (readonly string[])[]): UnsupportedSettings => ({
    keys: keys.flat(),
    outcome,
    note,
  });
const ignored = withOutcome('ignored');
const notPlaced = withOutcome('not placed');
const refused = withOutcome('refused');

const CONDITION = 'attribute value operator version semver regexp set_contains set_contains_all set_contains_any';
const UPDATE = inside('update', JOB, GROUP);
const MIGRATE = inside('migrate', JOB, GROUP);
const RESTART = inside('restart', GROUP, TASK);
const VAULT = inside('vault', JOB, GROUP, TASK);
const TASK_NETWORK = `${TASK}.resources.network`;

const PLACEMENT: readonly SettingRow[] = [
  placement('constraints exclude nodes', at(inside('constraint', JOB, GROUP, TASK), `${CONDITION} is_set is_not_set`)),
  placement('affinities attract and repel', at(inside('affinity', JOB, GROUP, TASK), `${CONDITION} weight`)),
  placement(
    'distinct constraints limit the allocations on each node or value',
    at(inside('constraint', JOB, GROUP), 'distinct_hosts distinct_property'),
  ),
  placement(
    'spreads share allocations by percent, and the heavier one prevails',
    at(inside('spread', JOB, GROUP), 'attribute weight target.percent'),
  ),
  placement(
    'type, count, datacenters, node pool and driver decide where a job runs',
    at(JOB, 'type datacenters node_pool group.count group.task.driver'),
  ),
  placement('a job is registered only in its region', at(JOB, 'region')),
  placement('a node must have enough %s', at(TASK, 'resources.cpu resources.memory'), at(GROUP, 'ephemeral_disk.size')),
  placement(
    'host volumes select the nodes that offer them as requested',
    at(`${GROUP}.volume`, 'type source read_only per_alloc access_mode attachment_mode'),
  ),
  placement(
    'ports need a free number in their host network',
    at(`${GROUP}.network.port`, 'static host_network ignore_collision'),
    at(TASK_NETWORK, 'port.static'),
  ),
  placement('all_at_once commits nothing of a plan that one node rejects', at(JOB, 'all_at_once')),
  testedIn('api/job-plan.system')(
    'a plan names the allocations that a more important job would evict',
    at(JOB, 'priority'),
  ),
  testedIn('csi/faults.system')(
    'with the mount options of the volume and the job, and the directories of the plugin',
    at(`${GROUP}.volume.mount_options`, 'fs_type mount_flags'),
    at(`${TASK}.csi_plugin`, 'id type mount_dir stage_publish_base_dir'),
  ),
  testedIn('csi/node.system')('says why a %s plugin under exec does not work', at(TASK, 'csi_plugin.health_timeout')),
  testedIn('api/volumes.integration')(
    'begin with the first allocation of a group, and end on request or with the job',
    at(GROUP, 'volume.sticky'),
  ),
];

const POLICIES: readonly SettingRow[] = [
  policies(
    'reschedule decides whether and when a failed allocation is replaced',
    at(inside('reschedule', JOB, GROUP), 'attempts interval delay delay_function max_delay unlimited'),
  ),
  policies('update limits replacements, and promotes canaries', at(UPDATE, 'max_parallel canary auto_promote')),
  policies(
    'an update that can place nothing fails at its progress deadline, and is reverted',
    at(UPDATE, 'progress_deadline auto_revert'),
  ),
  policies('migrate limits the allocations that leave a draining node at once', at(MIGRATE, 'max_parallel')),
  tasks(
    '%s in a %s decides when an allocation is healthy',
    at([...UPDATE, ...MIGRATE], 'health_check min_healthy_time healthy_deadline'),
  ),
  policies(
    'disconnect decides what happens while a node is away, and when it returns',
    at(`${GROUP}.disconnect`, 'lost_after replace reconcile'),
  ),
  testedIn('settings/job-disconnect.system')(
    'stop_on_client_after stops a task whose node has lost its servers',
    at(GROUP, 'disconnect.stop_on_client_after'),
  ),
  policies('periodic launches follow the expression in its time zone', at('job.periodic', 'cron crons time_zone')),
  policies('prohibit_overlap skips launches while one has not ended', at(JOB, 'periodic.prohibit_overlap')),
  testedIn('api/launches.system')('%s is not launched: %i %s', at(JOB, 'periodic.enabled')),
  policies(
    'parameterized decides what a dispatch must and may contain',
    at('job.parameterized', 'payload meta_required meta_optional'),
  ),
  testedIn('api/scaling.integration')('to %i is outside of the policy', at(`${GROUP}.scaling`, 'min max')),
  policies(
    'settings for autoscalers and user interfaces reach them',
    at(`${GROUP}.scaling`, 'type enabled policy'),
    at('job.ui', 'description link.label link.url'),
  ),
  policies('a job that is registered as stopped does not run', at(JOB, 'Stop')),
  // These are outputs. Clients send them back with every job that they have read, so a warning would be noise.
  policies(
    'servers maintain the status fields, whatever a job says',
    at(JOB, 'Status StatusDescription ParentID DispatchIdempotencyToken NomadTokenID Stable Version VersionTag'),
    at(JOB, 'SubmitTime JobModifyIndex CreateIndex ModifyIndex'),
    at(`${GROUP}.scaling`, 'ID Namespace Target CreateIndex ModifyIndex'),
  ),
];

const TASKS: readonly SettingRow[] = [
  tasks(
    'a task gets its command, names, metadata, environment and memory limit',
    at(JOB, 'id name'),
    inside('meta', JOB, GROUP, TASK),
    at(TASK, 'config env resources.memory_max'),
  ),
  tasks('a task without a group runs, in the namespace of its job', at(JOB, 'task namespace')),
  tasks('lifecycle orders tasks, and the leader ends the others', at(TASK, 'lifecycle.hook lifecycle.sidecar leader')),
  tasks('a task that ignores its kill_signal is killed after kill_timeout', at(TASK, 'kill_signal kill_timeout')),
  tasks('shutdown_delay postpones the signal, in a %s', inside('shutdown_delay', GROUP, TASK)),
  tasks(
    'restart repeats a task, and renders its templates again, in a %s',
    at(RESTART, 'attempts interval delay render_templates'),
  ),
  tasks('restart with the mode delay waits for the next interval, in a %s', at(RESTART, 'mode')),
  tasks('max_run_duration ends a batch allocation', at(GROUP, 'max_run_duration')),
  tasks('a sticky disk passes to the next version', at(GROUP, 'ephemeral_disk.sticky')),
  testedIn('e2e/ephemeral-disks.system')(
    'a disk passes through quick updates on two nodes while its agent is killed',
    at(GROUP, 'ephemeral_disk.migrate'),
  ),
  tasks('logs are rotated, or disabled', at(`${TASK}.logs`, 'max_files max_file_size disabled')),
  tasks(
    'identities reach a dispatched task with the subject of its parent',
    at(`${TASK}.identity`, 'name aud env file filepath'),
  ),
  testedIn('e2e/identities.system')(
    'expiring tokens are renewed while their tasks run, across a key rotation and a restart of the agent',
    at(`${TASK}.identity`, 'ttl change_mode change_signal'),
  ),
  testedIn('api/artifacts.system')(
    'a task starts with its artifacts, each of which is downloaded only once',
    at(`${TASK}.artifact`, 'source mode destination'),
  ),
  tasks('a download follows its headers, options and trust', at(`${TASK}.artifact`, 'headers options insecure')),
  tasks('a task runs as its user, who owns artifacts with chown', at(TASK, 'user artifact.chown')),
  tasks(
    'an isolated task gets its name servers and mounts',
    at(`${GROUP}.network.dns`, 'servers searches options'),
    at(`${TASK}.volume_mount`, 'volume destination read_only propagation_mode'),
  ),
  {
    keys: at(TASK, 'volume_mount.selinux_label'),
    effect: {
      file: 'packages/containers/src/settings/request-effects.system.test.ts',
      name: 'podman relabels a host volume with selinux_label, and docker does not',
    },
  },
  testedIn('e2e/group-networks.system')(
    'connects the tasks of a group, forwards its ports, survives the agent and goes with the job',
    at(`${GROUP}.network`, 'mode port.to'),
  ),
  testedIn('e2e/containers.system')('a container resolves the hostname of its group', at(GROUP, 'network.hostname')),
  testedIn('e2e/cni-networks.system')(
    'a group joins a CNI network, keeps its address in a new pause container, and releases it',
    at(GROUP, 'network.cni.args'),
  ),
  testedIn('e2e/reserved-cores.system')(
    'a task has its cores for itself, and all others share the rest',
    at(TASK, 'resources.cores'),
  ),
  testedIn('e2e/task-isolation.system')(
    'a task owns its templates and artifacts, and its secrets are in memory until it ends',
    at(TASK, 'resources.secrets'),
  ),
  testedIn('api/launches.system')(
    'the task of a dispatched job gets the payload as a file, and the metadata as variables',
    at(TASK, 'dispatch_payload.file'),
  ),
  testedIn('api/commands.integration')(
    'an action of the job runs beside its task',
    at(`${TASK}.action`, 'command args'),
  ),
  testedIn('extensions/secrets.system')(
    'secret blocks fill the environment and the driver settings',
    at(inside('secret', JOB, GROUP, TASK), 'provider path config env'),
  ),
  vault('an unknown role fails the task', at(VAULT, 'role')),
  vault('another user of %s reads only the file meant for it; disable_file: %s', at(VAULT, 'env disable_file')),
  vault('a revoked token is replaced, with change_mode %s', at(VAULT, 'change_mode change_signal')),
  vault('the token of the job %s is not renewed', at(VAULT, 'allow_token_expiration')),
];

const UNSUPPORTED: readonly SettingRow[] = [
  notPlaced("Consul's service mesh: sidecars, gateways and native services", at(GROUP, 'service.connect.*')),
  notPlaced(
    'namespaces of Consul, except `default`',
    at([GROUP, TASK], 'consul.namespace'),
    at(JOB, 'ConsulNamespace'),
  ),
  notPlaced('partitions of Consul', at([GROUP, TASK], 'consul.partition')),
  notPlaced('devices such as GPUs', at(TASK, 'resources.device.*')),

  refused('only in Nomad Enterprise, except for the cluster `default`', at(VAULT, 'cluster namespace')),
  refused('only in Nomad Enterprise, except for the value `default`', at([GROUP, TASK], 'consul.cluster')),
  refused('only in Nomad Enterprise', at(JOB, 'multiregion.region.*'), at(TASK, 'schedule.*')),
  refused('only in Nomad Enterprise, except for the affinity `none`', at(TASK, 'resources.numa.*')),
  refused('only in jobs and groups', at(`${TASK}.constraint`, 'distinct_hosts distinct_property')),
  refused('only in services of groups', at(TASK, 'service.connect.*')),
  refused('set by dispatching', at(JOB, 'Dispatched Payload')),
  refused('except for the value `cron`', at(JOB, 'periodic.SpecType')),

  ignored('use `min_healthy_time`. The default value gets no warning', at(UPDATE, 'stagger')),
  ignored(
    'use `disconnect`',
    at(GROUP, 'stop_after_client_disconnect max_client_disconnect prevent_reschedule_on_lost'),
  ),
  ignored('use `host_network` of a port', at([`${GROUP}.network`, TASK_NETWORK], 'device cidr ip')),
  ignored(
    'use a `network` of the group',
    at(TASK_NETWORK, 'mode hostname dns.* cni.* port.to port.host_network port.ignore_collision'),
  ),
  ignored('deprecated in Nomad', inside('mbits', `${GROUP}.network`, TASK_NETWORK), at(TASK, 'resources.iops')),
  ignored('use `role`', at(VAULT, 'policies')),
  ignored('use `ephemeral_disk`', at(TASK, 'resources.disk')),
  ignored('use `disabled`', at(TASK, 'logs.enabled')),
  ignored('tokens have the standard claims of a task', at(`${TASK}.identity`, 'service_name extra_claims')),
  ignored('only groups have scaling policies', at(TASK, 'scaling.*')),
  ignored('marks tasks of the service mesh', at(TASK, 'kind')),
  ignored('belongs to a feature that is refused', at(JOB, 'multiregion.strategy.* VaultNamespace')),
];

/** The keys of jobs, except for those of services and templates. */
export const JOB_KEYS: readonly SettingRow[] = [...PLACEMENT, ...POLICIES, ...TASKS, ...UNSUPPORTED];
