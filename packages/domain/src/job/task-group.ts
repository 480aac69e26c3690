import {
  duration,
  flag,
  integer,
  list,
  map,
  nullIfZero,
  object,
  optional,
  text,
  textMap,
  wireSchema,
  type WireOf,
} from '../wire/wire-schema.js';
import { filledLate, asArgument, labelled, named } from '../wire/written-form.js';
import { AFFINITY_WIRE, CONSTRAINT_WIRE, SPREAD_WIRE } from './constraint.js';
import {
  DISCONNECT_STRATEGY_WIRE,
  MIGRATE_STRATEGY_WIRE,
  RESCHEDULE_POLICY_WIRE,
  RESTART_POLICY_WIRE,
  UPDATE_STRATEGY_WIRE,
} from './policies.js';
import { EPHEMERAL_DISK_WIRE, NETWORK_WIRE } from './resources.js';
import { SCALING_WIRE } from './scaling.js';
import { CONSUL_WIRE } from './secrets.js';
import { SERVICE_WIRE } from './service.js';
import { TASK_WIRE } from './task.js';
import { VOLUME_WIRE } from './volumes.js';

/** Tasks that run together on one node. */
export const TASK_GROUP_WIRE = wireSchema('TaskGroup', {
  name: text('Name'),
  /** Number of allocations; for system jobs, on each node. Default 1. */
  count: optional(integer('Count')),
  constraints: named('constraint', list('Constraints', CONSTRAINT_WIRE)),
  affinities: named('affinity', list('Affinities', AFFINITY_WIRE)),
  tasks: labelled('task', list('Tasks', TASK_WIRE)),
  spreads: named('spread', list('Spreads', SPREAD_WIRE)),
  volumes: labelled('volume', map('Volumes', VOLUME_WIRE)),
  restartPolicy: named('restart', object('RestartPolicy', RESTART_POLICY_WIRE)),
  disconnect: object('Disconnect', DISCONNECT_STRATEGY_WIRE),
  reschedulePolicy: named('reschedule', object('ReschedulePolicy', RESCHEDULE_POLICY_WIRE)),
  ephemeralDisk: object('EphemeralDisk', EPHEMERAL_DISK_WIRE),
  update: object('Update', UPDATE_STRATEGY_WIRE),
  migrate: object('Migrate', MIGRATE_STRATEGY_WIRE),
  networks: named('network', list('Networks', NETWORK_WIRE, { sparse: true })),
  meta: asArgument(textMap('Meta')),
  services: named('service', list('Services', SERVICE_WIRE)),
  shutdownDelayMs: filledLate(nullIfZero(duration('ShutdownDelay'))),
  /** Maximum run time of an allocation of a batch job. */
  maxRunDurationMs: optional(duration('MaxRunDuration')),
  scaling: object('Scaling', SCALING_WIRE),
  consul: object('Consul', CONSUL_WIRE),
  /** Deprecated forms of `disconnect`, accepted without effect. */
  stopAfterClientDisconnectMs: optional(duration('StopAfterClientDisconnect')),
  maxClientDisconnectMs: optional(duration('MaxClientDisconnect')),
  preventRescheduleOnLost: filledLate(flag('PreventRescheduleOnLost')),
});
export type TaskGroup = WireOf<typeof TASK_GROUP_WIRE>;
