import { compareBytes, goQuote } from '@steppe/values';
import type { DataRequest, NomadServiceData, TemplateData } from '../../data/data-request.js';
import { goVariadic, type GoFunctions } from '../../values/go-function.js';
import { GoList, GoObject, textList, type GoValue } from '../../values/go-value.js';
import { knownValue } from './known-value.js';

type ServiceRequest = Extract<DataRequest, { readonly kind: 'nomad service' }>;

/** Parses `name`, `tag.name` or `name@region`. @throws an `Error` */
function serviceRequest(text: string): ServiceRequest {
  const match = /^(?:([\w=:.-]+)\.)?([\w-]+)(?:@([\w.-]+))?$/.exec(text);
  if (match === null) throw new Error(`nomad.service: invalid format: ${goQuote(text)}`);
  const [, tag = '', name = '', region = ''] = match;
  return { kind: 'nomad service', name, tag, region };
}

/** @param args - the name, or a count, a key and the name @throws an `Error` */
function requestOf(args: readonly GoValue[]): ServiceRequest {
  if (args.length !== 1 && args.length !== 3) {
    throw new Error('expected arguments <service> or <count> <key> <service>');
  }
  const service = args.at(-1);
  if (typeof service !== 'string') throw new Error('expected string for <service> argument');
  const request = serviceRequest(service);
  if (args.length === 1) return request;
  const [count, key] = args;
  if (typeof count !== 'bigint' || count < 0n) throw new Error('expected integer for <count> argument');
  if (typeof key !== 'string') throw new Error('expected string for <key> argument');
  return { ...request, choice: { count: Number(count), key } };
}

export const sortedTexts = (texts: readonly string[] | null): GoList => textList((texts ?? []).toSorted(compareBytes));

/** Functions for Nomad services. */
export const nomadServiceFunctions = (data: TemplateData): GoFunctions => ({
  nomadService: goVariadic([], 'interface {}', (...args) => {
    const found = knownValue(data.read(requestOf(args)), []);
    return new GoList('*dependency.NomadService', found.map(instance));
  }),
  nomadServices: goVariadic([], 'string', (...regions) => {
    if (regions.length > 0) throw new Error(`nomad.services: invalid format: ${goQuote(regions.join())}`);
    const found = knownValue(data.read({ kind: 'nomad services' }), []);
    return servicesList('*dependency.NomadServicesSnippet', found);
  }),
});

/** Names of services with their tags, in the order of the names. */
export const servicesList = (
  type: string,
  services: readonly { readonly name: string; readonly tags: readonly string[] }[],
): GoList =>
  new GoList(
    type,
    services
      .toSorted((a, b) => compareBytes(a.name, b.name))
      .map(({ name, tags }) => new GoObject(type, { Name: name, Tags: sortedTexts(tags) })),
  );

const instance = (service: NomadServiceData): GoObject =>
  new GoObject('*dependency.NomadService', {
    ID: service.ID,
    Name: service.ServiceName,
    Node: service.NodeID,
    Address: service.Address,
    Port: BigInt(service.Port),
    Datacenter: service.Datacenter,
    Tags: sortedTexts(service.Tags),
    JobID: service.JobID,
    AllocID: service.AllocID,
  });
