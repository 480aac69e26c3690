import { goQuote } from '@steppe/values';
import type { Connect } from '../connect.js';
import type { Gateway } from '../gateway.js';
import type { Service } from '../service.js';
import { unsignedProblem } from './numbers.js';

const DISCOVERY_TYPES: ReadonlySet<string> = new Set(['', 'STRICT_DNS', 'LOGICAL_DNS']);
const PROTOCOLS = ['tcp', 'http', 'http2', 'grpc'];

type Proxy = NonNullable<NonNullable<Connect['sidecarService']>['proxy']>;
type TransparentProxy = NonNullable<Proxy['transparentProxy']>;

type Ingress = NonNullable<Gateway['ingress']>;
type Listener = Ingress['listeners'][number];
type IngressService = Listener['services'][number];
type LinkedService = NonNullable<Gateway['terminating']>['services'][number];

/** Problems with a service's use of the service mesh. */
export function connectProblems(connect: Connect, { name, provider, taskName, portLabel }: Service): readonly string[] {
  const { native, gateway, sidecarService } = connect;
  if (provider === 'nomad') return [`Service with provider ${provider} cannot include Connect blocks`];
  const problems: string[] = [];
  if ([native, gateway !== undefined, sidecarService !== undefined].filter(Boolean).length !== 1) {
    problems.push('Consul Connect must be exclusively native, make use of a sidecar, or represent a Gateway');
  } else {
    const problem = gateway === undefined ? proxyProblem(sidecarService?.proxy) : gatewayProblem(gateway);
    if (problem !== undefined) problems.push(problem);
  }
  if (native && taskName === '') problems.push(`Service ${name} is Connect Native and requires setting the task`);
  if (native && portLabel === '') problems.push(`Service ${name} is Connect Native and requires setting the port`);
  return problems;
}

const proxyProblem = (proxy: Proxy | undefined): string | undefined =>
  proxy?.transparentProxy && transparentProxyProblem(proxy.transparentProxy);

function transparentProxyProblem({ uid, excludeOutboundCidrs }: TransparentProxy): string | undefined {
  if (uid !== '' && unsignedProblem(uid) !== undefined) {
    return `transparent proxy block has invalid UID field: invalid user ID ${goQuote(uid)}: invalid syntax`;
  }
  const cidr = excludeOutboundCidrs.find((each) => !each.includes('/'));
  return cidr === undefined
    ? undefined
    : `could not parse transparent proxy excluded outbound CIDR as network prefix: netip.ParsePrefix(${goQuote(cidr)}): no '/'`;
}

/** The first problem with a gateway of the service mesh. */
function gatewayProblem({ proxy, ingress, terminating, mesh }: Gateway): string | undefined {
  if ([ingress, terminating, mesh].filter((kind) => kind !== undefined).length !== 1) {
    return 'One Consul Gateway Configuration must be set';
  }
  if (!DISCOVERY_TYPES.has(proxy?.envoyDnsDiscoveryType ?? '')) {
    return 'Consul Gateway Proxy Envoy DNS Discovery type must be STRICT_DNS or LOGICAL_DNS';
  }
  if (ingress !== undefined) return firstProblem(ingress.listeners, listenerProblem);
  if (terminating === undefined) return undefined;
  if (terminating.services.length === 0) return 'Consul Terminating Gateway requires at least one service';
  return firstProblem(terminating.services, linkedServiceProblem);
}

function firstProblem<T>(items: readonly T[], problemOf: (item: T) => string | undefined): string | undefined {
  for (const item of items) {
    const problem = problemOf(item);
    if (problem !== undefined) return problem;
  }
  return undefined;
}

function listenerProblem({ port, protocol, services }: Listener): string | undefined {
  if (port <= 0) return 'Consul Gateway Bind Address must set valid Port';
  if (!PROTOCOLS.includes(protocol)) {
    return `Consul Ingress Listener requires protocol of ${PROTOCOLS.join(', ')}, got ${goQuote(protocol)}`;
  }
  if (services.length === 0) return 'Consul Ingress Listener requires one or more services';
  return firstProblem(services, (service) => ingressServiceProblem(service, protocol));
}

function ingressServiceProblem({ name, hosts }: IngressService, protocol: string): string | undefined {
  if (name === '') return 'Consul Ingress Service requires a name';
  if (protocol === 'tcp') {
    if (name === '*') return 'Consul Ingress Service doesn\'t support wildcard name for "tcp" protocol';
    return hosts.length === 0
      ? undefined
      : 'Consul Ingress Service doesn\'t support associating hosts to a service for the "tcp" protocol';
  }
  return name === '*' && hosts.length > 0
    ? 'Consul Ingress Service with a wildcard "*" service name can not also specify hosts'
    : undefined;
}

function linkedServiceProblem({ name, caFile, certFile, keyFile, sni }: LinkedService): string | undefined {
  if (name === '') return 'Consul Linked Service requires Name';
  if (caFile === '' && (certFile !== '' || keyFile !== '')) return 'Consul Linked Service TLS requires CAFile';
  if ((certFile === '') !== (keyFile === '')) return 'Consul Linked Service TLS Cert and Key must both be set';
  return sni !== '' && caFile === '' ? 'Consul Linked Service TLS SNI requires CAFile' : undefined;
}
