import type { ServiceIdentifier } from 'inversify';

/** The name of a service in messages. */
export function serviceName(service: ServiceIdentifier): string {
  if (typeof service === 'function') return service.name;
  return typeof service === 'symbol' ? (service.description ?? 'Symbol()') : service;
}

/** Whether two names may be those of one class. Bundlers rename a class `Name` to `_Name` or `Name2`. */
export const isSameClassName = (a: string, b: string): boolean => a !== '' && unbundled(a) === unbundled(b);

const unbundled = (name: string): string => name.replace(/^_|(?<!\d)\d+$/g, '');

/** The name of a contribution point's token, without its package. */
export const pointName = (point: unknown): string =>
  serviceName(point as symbol)
    .split('/')
    .at(-1) ?? '';
