import { goQuote } from '@steppe/values';
import type { DataRequest, TemplateData } from '../../data/data-request.js';
import { goVariadic, type GoFunctions } from '../../values/go-function.js';
import { GoList, GoObject, type GoFunction, type GoValue } from '../../values/go-value.js';
import { fromJson } from '../../values/json-value.js';
import { checksOf, statusOf } from './consul-checks.js';
import { parseConsulQuery } from './consul-query.js';
import { intFields, itemsOf, mapOf, sortedBy, stringFields, structOf, tagsOf } from './consul-structs.js';
import { member, stringOrEmpty } from './json-members.js';
import { knownValue } from './known-value.js';
import { servicesList } from './nomad-service-functions.js';

const INSTANCE = '*dependency.HealthService';
const FILTERS: ReadonlySet<string> = new Set(['any', 'passing', 'warning', 'critical', 'maintenance']);
const SERVICE =
  /^(?:(?<tag>[\w=:.-]+)\.)?(?<query>[\w-]+(?:[?@][^~|]+)?)(?:~(?<near>[\w.-]+))?(?:\|(?<filter>[\w,]+))?$/;
const SERVICES = /^(?<query>[?@].+)?$/;

/** Functions for services in Consul. */
export function consulServiceFunctions(data: TemplateData): GoFunctions {
  const instances = (options: { readonly isConnect?: true }): GoFunction =>
    goVariadic([], 'string', (...parts) => {
      if ((parts[0] ?? '') === '') return new GoList(INSTANCE, []);
      const request = { ...serviceRequest(parts.join('|')), ...options };
      const wanted = knownValue(data.read(request), [])
        .map((entry) => instanceOf(fromJson(entry, { integers: true })))
        .filter(({ fields }) => request.filters.some((filter) => filter === 'any' || filter === fields['Status']));
      // With `near`, Consul has sorted them by distance.
      return new GoList(INSTANCE, request.near === '' ? sortedBy(wanted, 'Node', 'ID') : wanted);
    });
  return {
    service: instances({}),
    connect: instances({ isConnect: true }),
    services: goVariadic([], 'string', (...parts) => {
      const { scope } = parseConsulQuery('catalog.services', parts.join(''), SERVICES);
      return servicesList('*dependency.CatalogSnippet', knownValue(data.read({ kind: 'services', ...scope }), []));
    }),
  };
}

/** Parses `tag.name?parameters@datacenter~near|filters`. @throws an `Error` */
function serviceRequest(text: string): Extract<DataRequest, { readonly kind: 'service' }> {
  const { subject: name, scope, parts } = parseConsulQuery('health.service', text, SERVICE);
  const { tag = '', near = '', filter = 'passing' } = parts;
  const filters = filter.split(',').filter((each) => each !== '');
  const unknown = filters.find((each) => !FILTERS.has(each));
  if (unknown !== undefined) {
    throw new Error(`health.service: invalid filter: ${goQuote(unknown)} in ${goQuote(text)}`);
  }
  return { kind: 'service', name, tag, ...scope, near, filters: filters.toSorted() };
}

/** Converts an instance from the form of Consul's HTTP API. */
function instanceOf(entry: GoValue): GoObject {
  const [node, service, checks] = [member(entry, 'Node'), member(entry, 'Service'), itemsOf(member(entry, 'Checks'))];
  const nodeAddress = stringOrEmpty(member(node, 'Address'));
  return structOf(INSTANCE, {
    ...stringFields(node, 'Node'),
    NodeID: stringOrEmpty(member(node, 'ID')),
    NodeAddress: nodeAddress,
    NodeTaggedAddresses: mapOf(member(node, 'TaggedAddresses')),
    NodeMeta: mapOf(member(node, 'Meta')),
    ServiceMeta: mapOf(member(service, 'Meta')),
    Address: stringOrEmpty(member(service, 'Address')) || nodeAddress,
    ServiceTaggedAddresses: mapOf(member(service, 'TaggedAddresses'), 'api.ServiceAddress', addressOf),
    ...stringFields(service, 'ID'),
    Name: stringOrEmpty(member(service, 'Service')),
    Tags: tagsOf(member(service, 'Tags')),
    Checks: checksOf(checks),
    Status: statusOf(checks),
    ...intFields(service, 'Port'),
    Weights: new GoObject('api.AgentWeights', intFields(member(service, 'Weights'), 'Passing', 'Warning')),
  });
}

const addressOf = (address: GoValue): GoObject =>
  new GoObject('api.ServiceAddress', { ...stringFields(address, 'Address'), ...intFields(address, 'Port') });
