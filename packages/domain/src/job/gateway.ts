import {
  anyMap,
  duration,
  flag,
  integer,
  list,
  map,
  object,
  optional,
  text,
  textList,
  textMap,
  wireSchema,
  type WireOf,
} from '../wire/wire-schema.js';
import { always, labelled, named } from '../wire/written-form.js';

const BIND_ADDRESS_WIRE = wireSchema('GatewayBindAddress', {
  name: text('Name'),
  address: always(text('Address')),
  port: always(integer('Port')),
});

const GATEWAY_PROXY_WIRE = wireSchema('GatewayProxy', {
  connectTimeoutMs: duration('ConnectTimeout', 5_000),
  envoyGatewayBindTaggedAddresses: always(flag('EnvoyGatewayBindTaggedAddresses')),
  envoyGatewayBindAddresses: labelled(
    'envoy_gateway_bind_addresses',
    map('EnvoyGatewayBindAddresses', BIND_ADDRESS_WIRE),
  ),
  envoyGatewayNoDefaultBind: always(flag('EnvoyGatewayNoDefaultBind')),
  envoyDnsDiscoveryType: always(named('envoy_dns_discovery_type', text('EnvoyDNSDiscoveryType'))),
  config: anyMap('Config'),
});

const TLS_WIRE = wireSchema('GatewayTLS', {
  enabled: always(flag('Enabled')),
  tlsMinVersion: always(named('tls_min_version', text('TLSMinVersion'))),
  tlsMaxVersion: always(named('tls_max_version', text('TLSMaxVersion'))),
  cipherSuites: textList('CipherSuites'),
  sds: named(
    'sds',
    object('SDS', wireSchema({ clusterName: always(text('ClusterName')), certResource: always(text('CertResource')) })),
  ),
});

const HEADER_CHANGES_WIRE = wireSchema('GatewayHeaderModifiers', {
  add: textMap('Add'),
  set: textMap('Set'),
  remove: textList('Remove'),
});

const INGRESS_SERVICE_WIRE = wireSchema('GatewayIngressService', {
  name: always(text('Name')),
  hosts: textList('Hosts'),
  tls: named('tls', object('TLS', TLS_WIRE)),
  requestHeaders: object('RequestHeaders', HEADER_CHANGES_WIRE),
  responseHeaders: object('ResponseHeaders', HEADER_CHANGES_WIRE),
  maxConnections: optional(integer('MaxConnections')),
  maxPendingRequests: optional(integer('MaxPendingRequests')),
  maxConcurrentRequests: optional(integer('MaxConcurrentRequests')),
});

const LISTENER_WIRE = wireSchema('GatewayListener', {
  port: always(integer('Port')),
  protocol: always(text('Protocol', 'tcp')),
  services: named('service', list('Services', INGRESS_SERVICE_WIRE)),
});

const LINKED_SERVICE_WIRE = wireSchema('GatewayLinkedService', {
  name: always(text('Name')),
  caFile: always(named('ca_file', text('CAFile'))),
  certFile: always(text('CertFile')),
  keyFile: always(text('KeyFile')),
  sni: always(named('sni', text('SNI'))),
});

/** A task that routes traffic into, out of, or through the service mesh. */
export const GATEWAY_WIRE = wireSchema('Gateway', {
  proxy: object('Proxy', GATEWAY_PROXY_WIRE),
  ingress: object(
    'Ingress',
    wireSchema({
      tls: named('tls', object('TLS', TLS_WIRE)),
      listeners: named('listener', list('Listeners', LISTENER_WIRE)),
    }),
  ),
  terminating: object('Terminating', wireSchema({ services: named('service', list('Services', LINKED_SERVICE_WIRE)) })),
  mesh: object('Mesh', wireSchema({})),
});
export type Gateway = WireOf<typeof GATEWAY_WIRE>;
