import {
  duration,
  fieldInvalid,
  flag,
  integer,
  list,
  mapOf,
  nullIfZero,
  object,
  text,
  textList,
  textMap,
  wireSchema,
  type WireField,
  type WireOf,
} from '../wire/wire-schema.js';
import { always, among, filledLate, jsonOnly, named } from '../wire/written-form.js';
import { CONNECT_WIRE } from './connect.js';
import { IDENTITY_WIRE } from './identity.js';
import { CHOICES } from './choices.js';

/** When a task is restarted because of failed checks. */
const CHECK_RESTART_WIRE = wireSchema('CheckRestart', {
  /** Number of consecutive failures; 0 for never. */
  limit: always(integer('Limit')),
  graceMs: duration('Grace', 1_000),
  ignoreWarnings: always(flag('IgnoreWarnings')),
});

/** Lists of strings by name, such as the headers of a request. */
function textListMap(name: string): WireField<Readonly<Record<string, readonly string[]>>> {
  const texts = textList('');
  // An empty list would be stored as `null`, which cannot be read from a map.
  const decode = (value: unknown, path: string): readonly string[] => {
    if (Array.isArray(value) && value.length === 0) throw fieldInvalid(path, 'a list with at least one value', value);
    return texts.decode(value, path);
  };
  return mapOf(name, { ...texts, decode });
}

export type CheckRestart = WireOf<typeof CHECK_RESTART_WIRE>;

/** A health check of a service. */
const CHECK_WIRE = wireSchema('ServiceCheck', {
  name: always(text('Name')),
  /** `http`, `tcp`, `script` or `grpc`. */
  type: always(among(CHOICES.checkType, text('Type'))),
  command: always(text('Command')),
  args: textList('Args'),
  path: always(text('Path')),
  protocol: always(text('Protocol')),
  portLabel: always(named('port', text('PortLabel'))),
  expose: always(flag('Expose')),
  addressMode: always(among(CHOICES.checkAddress, text('AddressMode'))),
  advertise: always(nullIfZero(text('Advertise'))),
  intervalMs: always(duration('Interval')),
  timeoutMs: always(duration('Timeout')),
  initialStatus: always(among(CHOICES.checkStatus, text('InitialStatus'))),
  notes: always(text('Notes')),
  tlsServerName: always(named('tls_server_name', text('TLSServerName'))),
  tlsSkipVerify: always(named('tls_skip_verify', flag('TLSSkipVerify'))),
  header: named('header', textListMap('Header')),
  method: always(text('Method')),
  checkRestart: object('CheckRestart', CHECK_RESTART_WIRE),
  grpcService: always(named('grpc_service', text('GRPCService'))),
  grpcUseTls: always(named('grpc_use_tls', flag('GRPCUseTLS'))),
  taskName: always(named('task', text('TaskName'))),
  successBeforePassing: always(integer('SuccessBeforePassing')),
  failuresBeforeCritical: always(integer('FailuresBeforeCritical')),
  failuresBeforeWarning: always(integer('FailuresBeforeWarning')),
  body: always(text('Body')),
  onUpdate: always(among(CHOICES.onUpdate, text('OnUpdate'))),
});
export type ServiceCheck = WireOf<typeof CHECK_WIRE>;

/** A service that a task or group registers for discovery. */
export const SERVICE_WIRE = wireSchema('Service', {
  name: always(text('Name')),
  tags: textList('Tags'),
  canaryTags: textList('CanaryTags'),
  enableTagOverride: always(flag('EnableTagOverride')),
  portLabel: always(named('port', text('PortLabel'))),
  addressMode: always(among(CHOICES.serviceAddress, text('AddressMode', 'auto'))),
  address: always(text('Address')),
  checks: named('check', list('Checks', CHECK_WIRE)),
  checkRestart: object('CheckRestart', CHECK_RESTART_WIRE),
  connect: object('Connect', CONNECT_WIRE),
  meta: textMap('Meta'),
  canaryMeta: textMap('CanaryMeta'),
  taggedAddresses: textMap('TaggedAddresses'),
  taskName: always(named('task', text('TaskName'))),
  /** Which check results an update requires: `require_healthy`, `ignore_warnings` or `ignore`. */
  onUpdate: always(among(CHOICES.onUpdate, text('OnUpdate', 'require_healthy'))),
  identity: object('Identity', IDENTITY_WIRE),
  weights: object('Weights', wireSchema({ passing: always(integer('Passing')), warning: always(integer('Warning')) })),
  /** Service registry: `consul` or `nomad`. */
  provider: always(among(CHOICES.provider, text('Provider', 'consul'))),
  cluster: always(text('Cluster', 'default')),
  kind: always(text('Kind')),
  /** Namespace in the registry; set by servers. */
  namespace: filledLate(jsonOnly(text('Namespace'))),
});
export type Service = WireOf<typeof SERVICE_WIRE>;
