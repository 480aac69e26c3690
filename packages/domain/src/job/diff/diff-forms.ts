/**
 * Rules for showing blocks in a diff where it differs from their JSON. Keys consist of the block's name in the diff and
 * the field's name in JSON.
 */

/** Names of blocks, if they differ from their JSON. */
export const BLOCK_NAMES: Readonly<Record<string, string>> = {
  'ConsulConnect.Gateway': 'Gateway',
  'ConsulProxy.Upstreams': 'ConsulUpstreams',
  'Gateway.Proxy': 'Proxy',
  'Ingress.Listeners': 'Listener',
  'Listener.Services': 'ConsulIngressService',
  'Network.CNI': 'CNIConfig',
  'Network.DynamicPorts': 'Dynamic Port',
  'Network.ReservedPorts': 'Static Port',
  'Service.Checks': 'Check',
  'Service.Connect': 'ConsulConnect',
  'SidecarService.Proxy': 'ConsulProxy',
  'Template.Wait': 'Template',
  'UI.Links': 'Link',
  Actions: 'Action',
  Affinities: 'Affinity',
  Artifacts: 'Artifact',
  Constraints: 'Constraint',
  Devices: 'Device',
  Identities: 'Identity',
  Networks: 'Network',
  ScalingPolicies: 'Scaling',
  Secrets: 'Secret',
  Services: 'Service',
  Spreads: 'Spread',
  Templates: 'Template',
  VolumeMounts: 'VolumeMount',
  Volumes: 'Volume',
};

/** Fields that servers maintain, that are shown elsewhere, or that are of no interest. */
export const HIDDEN: ReadonlySet<string> = new Set([
  ...[
    'ID',
    'Status',
    'StatusDescription',
    'ParentID',
    'Stable',
    'Version',
    'SubmitTime',
    'CreateIndex',
    'ModifyIndex',
  ].map((field) => `Job.${field}`),
  ...['JobModifyIndex', 'VersionTag', 'NomadTokenID', 'Payload', 'DispatchIdempotencyToken'].map(
    (field) => `Job.${field}`,
  ),
  // Shown with the groups.
  ...['TaskGroups', 'Update', 'Migrate', 'Reschedule'].map((field) => `Job.${field}`),
  ...['Name', 'Tasks'].map((field) => `TaskGroup.${field}`),
  // A task has the policy of its group, changed or not.
  ...['Name', 'RestartPolicy'].map((field) => `Task.${field}`),
  ...['Device', 'CIDR', 'IP', 'MBits'].map((field) => `Network.${field}`),
  ...['Value', 'IgnoreCollision'].map((field) => `Dynamic Port.${field}`),
  'Check.Advertise',
  ...['ID', 'Namespace', 'Target', 'Type', 'CreateIndex', 'ModifyIndex'].map((field) => `Scaling.${field}`),
  ...['KillTimeout', 'ShutdownDelay'].map((field) => `SidecarTask.${field}`),
]);

/** Fields that are shown only if their block was edited, not if it was added, deleted or left unchanged. */
export const ONLY_EDITED: ReadonlySet<string> = new Set([
  'Job.Spreads',
  'TaskGroup.Spreads',
  'TaskGroup.MaxRunDuration',
  'Task.Lifecycle',
  'Task.CSIPluginConfig',
  'Task.ScalingPolicies',
  'Update.Stagger',
  'Device.Constraints',
  'Device.Affinities',
  'SidecarService.Tags',
  'ConsulUpstreams.Config',
]);

/** Fields whose name differs from their JSON. */
export const FIELD_NAMES: Readonly<Record<string, string>> = { 'Link.URL': 'Url' };

/** Strings for `null` in fields that are shown nevertheless. */
export const NULL_TEXTS: Readonly<Record<string, string>> = {
  'Disconnect.LostAfter': '0',
  'Disconnect.StopOnClientAfter': 'nil',
};

/** Blocks that are shown without their unchanged fields. */
export const WITHOUT_CONTEXT: ReadonlySet<string> = new Set(['Scaling', 'Policy', 'SidecarTask']);

/** Lists of strings that are shown even if unchanged, as long as something else in their block has changed. */
export const CONTEXT_LISTS: ReadonlySet<string> = new Set([
  'Service.Tags',
  'Service.CanaryTags',
  'Action.Args',
  'Identity.Audience',
  'ParameterizedJob.MetaRequired',
  'ParameterizedJob.MetaOptional',
]);

/** Lists of strings that are shown as a single string. */
export const JOINED: ReadonlySet<string> = new Set(['DNS.Servers', 'DNS.Searches', 'DNS.Options']);

/** Free-form settings that are shown as fields of their block, not as a separate block. */
export const INLINE: ReadonlySet<string> = new Set(['Secret.Config']);

/** Maps whose keys are shown as fields of their block. */
export const UNWRAPPED: ReadonlySet<string> = new Set(['CNIConfig.Args']);

/** How the blocks of two lists are matched. Without an entry, a changed block is shown as one deletion and one addition. */
export interface Pairing {
  /** The field that identifies a block; if absent, its position does. */
  readonly by?: string;
  /** Whether the last unmatched blocks on both sides count as one that was renamed. */
  readonly canBeRenamed?: boolean;
}

export const PAIRINGS: Readonly<Record<string, Pairing>> = {
  Action: {},
  Artifact: { by: 'RelativeDest' },
  Check: { by: 'Name' },
  ConsulUpstreams: { by: 'DestinationName' },
  Device: { by: 'Name' },
  Identity: { by: 'Name' },
  Link: {},
  Scaling: { by: 'Type' },
  Secret: { by: 'Name' },
  Service: { by: 'Name', canBeRenamed: true },
  Template: { by: 'DestPath', canBeRenamed: true },
  VolumeMount: {},
};

/** Order of the blocks in a job, a group and a task. All others follow their schema. */
export const BLOCK_ORDERS: Readonly<Record<string, readonly string[]>> = {
  TaskGroup: [
    'Constraint',
    'Affinity',
    'Spread',
    'RestartPolicy',
    'Migrate',
    'ReschedulePolicy',
    'EphemeralDisk',
    'Consul',
    'Update',
    'Disconnect',
    'Network',
    'Scaling',
    'Service',
    'Volume',
  ],
  Task: [
    'Constraint',
    'Affinity',
    'Config',
    'Resources',
    'LogConfig',
    'DispatchPayload',
    'Artifact',
    'Service',
    'Secret',
    'Consul',
    'Template',
    'Identity',
    'Action',
    'VolumeMount',
  ],
};
