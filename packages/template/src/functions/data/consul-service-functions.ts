import { compareBytes, goQuote } from '@steppe/values';
import type { DataRequest, TemplateData } from '../../data/data-request.js';
import { goVariadic, type GoFunctions } from '../../values/go-function.js';
import { GoList, GoObject, integerOf, type GoValue } from '../../values/go-value.js';
import { fromJson } from '../../values/json-value.js';
import { member, stringOrEmpty, textsByName, textsOf } from './json-members.js';
import { knownValue } from './known-value.js';
import { servicesList, sortedTexts } from './nomad-service-functions.js';

const INSTANCE = '*dependency.HealthService';
const FILTERS: ReadonlySet<string> = new Set(['any', 'passing', 'warning', 'critical', 'maintenance']);
const SERVICE = /^(?:([\w=:.-]+)\.)?([\w-]+)(?:@([\w.-]+))?(?:~([\w.-]+))?(?:\|([\w,]+))?$/;

/** Parses `tag.name@datacenter~near|filters`. @throws an `Error` */
function serviceRequest(text: string): Extract<DataRequest, { readonly kind: 'service' }> {
  const match = SERVICE.exec(text);
  if (match === null) throw new Error(`health.service: invalid format: ${goQuote(text)}`);
  const [, tag = '', name = '', datacenter = '', near = '', filter = 'passing'] = match;
  const filters = filter.split(',');
  const unknown = filters.find((each) => !FILTERS.has(each));
  if (unknown !== undefined) {
    throw new Error(`health.service: invalid filter: ${goQuote(unknown)} in ${goQuote(text)}`);
  }
  return { kind: 'service', name, tag, datacenter, near, filters };
}

/** Functions for services in Consul. */
export const consulServiceFunctions = (data: TemplateData): GoFunctions => ({
  service: goVariadic([], 'string', (...parts) => {
    const text = parts.join('|');
    if (text === '') return new GoList(INSTANCE, []);
    const request = serviceRequest(text);
    const found = knownValue(data.read(request), []).map(instance);
    const { filters } = request;
    const wanted = filters.includes('any') ? found : found.filter(({ status }) => filters.includes(status));
    const sorted = wanted.toSorted((a, b) => compareBytes(a.node, b.node) || compareBytes(a.id, b.id));
    return new GoList(
      INSTANCE,
      sorted.map(({ object }) => object),
    );
  }),
  services: goVariadic([], 'string', (...parts) => {
    const match = /^(?:@([\w.-]+))?$/.exec(parts.join('|'));
    if (match === null) throw new Error(`catalog.services: invalid format: ${goQuote(parts.join('|'))}`);
    const found = knownValue(data.read({ kind: 'services', datacenter: match[1] ?? '' }), []);
    return servicesList('*dependency.CatalogSnippet', found);
  }),
});

/** Converts an instance from the form of Consul's HTTP API. */
function instance(entry: unknown): {
  readonly node: string;
  readonly id: string;
  readonly status: string;
  readonly object: GoObject;
} {
  const value = fromJson(entry, { integers: true });
  const [node, nodeAddress, id] = [
    stringOrEmpty(member(value, 'Node', 'Node')),
    stringOrEmpty(member(value, 'Node', 'Address')),
    stringOrEmpty(member(value, 'Service', 'ID')),
  ];
  const checks = member(value, 'Checks');
  const status = statusOf(checks instanceof GoList ? checks.items : []);
  const object = new GoObject(INSTANCE, {
    Node: node,
    NodeID: stringOrEmpty(member(value, 'Node', 'ID')),
    NodeAddress: nodeAddress,
    NodeTaggedAddresses: textsByName(member(value, 'Node', 'TaggedAddresses')),
    NodeMeta: textsByName(member(value, 'Node', 'Meta')),
    ServiceMeta: textsByName(member(value, 'Service', 'Meta')),
    Address: stringOrEmpty(member(value, 'Service', 'Address')) || nodeAddress,
    ID: id,
    Name: stringOrEmpty(member(value, 'Service', 'Service')),
    Tags: sortedTexts(textsOf(member(value, 'Service', 'Tags'))),
    Checks: checks,
    Status: status,
    Port: integerOf(member(value, 'Service', 'Port')) ?? 0n,
    Weights: member(value, 'Service', 'Weights'),
  });
  return { node, id, status, object };
}

/** The worst status of the checks. */
function statusOf(checks: readonly GoValue[]): string {
  const isPaused = checks.some((check) =>
    /^_(?:node_maintenance$|service_maintenance:)/.test(stringOrEmpty(member(check, 'CheckID'))),
  );
  if (isPaused) return 'maintenance';
  const statuses = new Set(checks.map((check) => stringOrEmpty(member(check, 'Status'))));
  return ['critical', 'warning'].find((status) => statuses.has(status)) ?? 'passing';
}
