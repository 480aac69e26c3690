import {
  anyMap,
  duration,
  flag,
  list,
  object,
  text,
  textList,
  textMap,
  wireSchema,
  type WireOf,
} from '../wire/wire-schema.js';
import { always, among, asArgument, labelled, named, required } from '../wire/written-form.js';
import { AFFINITY_WIRE, CONSTRAINT_WIRE } from './constraint.js';
import { IDENTITY_WIRE } from './identity.js';
import { LOG_CONFIG_WIRE } from './log-config.js';
import { RESTART_POLICY_WIRE } from './policies.js';
import { TASK_RESOURCES_WIRE } from './resources.js';
import { SCALING_WIRE } from './scaling.js';
import { CONSUL_WIRE, SECRET_WIRE, VAULT_WIRE } from './secrets.js';
import { SERVICE_WIRE } from './service.js';
import { ARTIFACT_WIRE, TEMPLATE_WIRE } from './task-files.js';
import { CSI_PLUGIN_WIRE, VOLUME_MOUNT_WIRE } from './volumes.js';
import { CHOICES } from './choices.js';

const LIFECYCLE_WIRE = wireSchema('TaskLifecycle', {
  /** `prestart`, `poststart` or `poststop`. */
  hook: required(always(among(CHOICES.hook, text('Hook')))),
  /** Whether the task runs alongside the main tasks, instead of before or after them. */
  sidecar: always(flag('Sidecar')),
});
export type TaskLifecycle = WireOf<typeof LIFECYCLE_WIRE>;

/** A command that users can run in a task by name. */
const ACTION_WIRE = wireSchema('Action', {
  name: text('Name'),
  command: required(always(text('Command'))),
  args: textList('Args'),
});
export type TaskAction = WireOf<typeof ACTION_WIRE>;

const SCHEDULE_WIRE = wireSchema('TaskSchedule', {
  cron: object(
    'Cron',
    wireSchema({ start: always(text('Start')), end: always(text('End')), timezone: always(text('Timezone')) }),
  ),
});

/** A program to run. */
export const TASK_WIRE = wireSchema('Task', {
  name: text('Name'),
  driver: always(text('Driver')),
  user: always(text('User')),
  lifecycle: object('Lifecycle', LIFECYCLE_WIRE),
  /** Settings for the driver. */
  config: anyMap('Config'),
  constraints: named('constraint', list('Constraints', CONSTRAINT_WIRE)),
  affinities: named('affinity', list('Affinities', AFFINITY_WIRE)),
  env: asArgument(textMap('Env')),
  services: named('service', list('Services', SERVICE_WIRE)),
  resources: object('Resources', TASK_RESOURCES_WIRE),
  restartPolicy: named('restart', object('RestartPolicy', RESTART_POLICY_WIRE)),
  meta: asArgument(textMap('Meta')),
  /** Default 5 s. */
  killTimeoutMs: duration('KillTimeout', 5_000),
  logConfig: named('logs', object('LogConfig', LOG_CONFIG_WIRE)),
  artifacts: named('artifact', list('Artifacts', ARTIFACT_WIRE)),
  vault: object('Vault', VAULT_WIRE),
  consul: object('Consul', CONSUL_WIRE),
  templates: named('template', list('Templates', TEMPLATE_WIRE)),
  dispatchPayload: object('DispatchPayload', wireSchema({ file: always(text('File')) })),
  volumeMounts: named('volume_mount', list('VolumeMounts', VOLUME_MOUNT_WIRE)),
  csiPlugin: named('csi_plugin', object('CSIPluginConfig', CSI_PLUGIN_WIRE)),
  /** Whether the other tasks are stopped when this one exits. */
  leader: always(flag('Leader')),
  shutdownDelayMs: always(duration('ShutdownDelay')),
  killSignal: always(text('KillSignal')),
  kind: always(text('Kind')),
  scalingPolicies: labelled('scaling', list('ScalingPolicies', SCALING_WIRE), 'Type'),
  /** Settings for the default identity, which every task has. */
  identity: object('Identity', IDENTITY_WIRE),
  /** Additional identities. */
  identities: named('identity', list('Identities', IDENTITY_WIRE)),
  actions: labelled('action', list('Actions', ACTION_WIRE)),
  schedule: object('Schedule', SCHEDULE_WIRE),
  secrets: labelled('secret', list('Secrets', SECRET_WIRE)),
});
export type Task = WireOf<typeof TASK_WIRE>;
