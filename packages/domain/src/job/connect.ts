import {
  anyMap,
  duration,
  flag,
  integer,
  list,
  object,
  text,
  textList,
  textMap,
  wireSchema,
  type WireOf,
} from '../wire/wire-schema.js';
import { always, named } from '../wire/written-form.js';
import { GATEWAY_WIRE } from './gateway.js';
import { IDENTITY_WIRE } from './identity.js';
import { integerList } from './integer-list.js';
import { LOG_CONFIG_WIRE } from './log-config.js';
import { TASK_RESOURCES_WIRE } from './resources.js';
import { VOLUME_MOUNT_WIRE } from './volumes.js';

/** An upstream of a proxy. */
const UPSTREAM_WIRE = wireSchema('ConnectUpstream', {
  destinationName: always(text('DestinationName')),
  destinationNamespace: always(text('DestinationNamespace')),
  destinationPeer: always(text('DestinationPeer')),
  destinationPartition: always(text('DestinationPartition')),
  destinationType: always(text('DestinationType')),
  localBindPort: always(integer('LocalBindPort')),
  datacenter: always(text('Datacenter')),
  localBindAddress: always(text('LocalBindAddress')),
  localBindSocketPath: always(text('LocalBindSocketPath')),
  localBindSocketMode: always(text('LocalBindSocketMode')),
  meshGateway: object('MeshGateway', wireSchema({ mode: always(text('Mode')) })),
  config: anyMap('Config'),
});

const EXPOSED_PATH_WIRE = wireSchema('ConnectExposedPath', {
  path: always(text('Path')),
  protocol: always(text('Protocol')),
  localPathPort: always(integer('LocalPathPort')),
  listenerPort: always(text('ListenerPort')),
});

const TRANSPARENT_PROXY_WIRE = wireSchema('TransparentProxy', {
  uid: always(named('uid', text('UID'))),
  outboundPort: always(integer('OutboundPort')),
  excludeInboundPorts: textList('ExcludeInboundPorts'),
  excludeOutboundPorts: integerList('ExcludeOutboundPorts'),
  excludeOutboundCidrs: named('exclude_outbound_cidrs', textList('ExcludeOutboundCIDRs')),
  excludeUids: named('exclude_uids', textList('ExcludeUIDs')),
  noDns: always(named('no_dns', flag('NoDNS'))),
});

const PROXY_WIRE = wireSchema('ConnectProxy', {
  localServiceAddress: always(text('LocalServiceAddress')),
  localServicePort: always(integer('LocalServicePort')),
  upstreams: list('Upstreams', UPSTREAM_WIRE),
  expose: object('Expose', wireSchema({ paths: named('path', list('Paths', EXPOSED_PATH_WIRE)) })),
  transparentProxy: object('TransparentProxy', TRANSPARENT_PROXY_WIRE),
  config: anyMap('Config'),
});

const SIDECAR_SERVICE_WIRE = wireSchema('SidecarService', {
  tags: textList('Tags'),
  port: always(text('Port')),
  proxy: object('Proxy', PROXY_WIRE),
  disableDefaultTcpCheck: always(named('disable_default_tcp_check', flag('DisableDefaultTCPCheck'))),
  meta: textMap('Meta'),
});

const SIDECAR_TASK_WIRE = wireSchema('SidecarTask', {
  name: always(text('Name')),
  driver: always(text('Driver')),
  user: always(text('User')),
  config: anyMap('Config'),
  env: textMap('Env'),
  resources: object('Resources', TASK_RESOURCES_WIRE),
  meta: textMap('Meta'),
  killTimeoutMs: duration('KillTimeout', 5_000),
  logConfig: named('logs', object('LogConfig', LOG_CONFIG_WIRE)),
  shutdownDelayMs: duration('ShutdownDelay'),
  killSignal: always(text('KillSignal')),
  volumeMounts: named('volume_mount', list('VolumeMounts', VOLUME_MOUNT_WIRE)),
  identities: named('identity', list('Identities', IDENTITY_WIRE)),
});

/** A service's configuration in the service mesh. */
export const CONNECT_WIRE = wireSchema('Connect', {
  native: always(flag('Native')),
  gateway: object('Gateway', GATEWAY_WIRE),
  sidecarService: object('SidecarService', SIDECAR_SERVICE_WIRE),
  sidecarTask: object('SidecarTask', SIDECAR_TASK_WIRE),
});
export type Connect = WireOf<typeof CONNECT_WIRE>;
