import type { AllocHookContext, TaskHookContext } from '@steppe/client';
import type { Service } from '@steppe/domain';
import { portsOfNetworks, type ServiceCheck } from '@steppe/domain/internal';
import { serviceAddress, type ServiceAddress, type ServicePlaces } from './service-address.js';

/** A service that an allocation offers now, with all references replaced. */
export interface OfferedService extends ServiceAddress {
  /** Id of the registration. */
  readonly id: string;
  /** `tags` and `meta` are those to register: the canary ones until a canary is promoted. */
  readonly service: Service;
  /** The service before interpolation. */
  readonly source: Service;
  /** The task that it belongs to; `undefined` for a service of the group. */
  readonly task: string | undefined;
  /** Where its checks find the ports that they name. */
  readonly places: ServicePlaces;
}

/** Prepares the services of a group. @throws an `Error` for a service without a usable address */
export function servicesOfGroup(allocation: AllocHookContext): readonly OfferedService[] {
  const { group } = allocation.current();
  const places = placesOf(allocation, undefined);
  const interpolate = boundedInterpolation(allocation);
  return group.services.map((source) => offer(source, { allocation, places, interpolate }));
}

/** Prepares the services of a task. @throws an `Error` for a service without a usable address */
export function servicesOfTask(allocation: AllocHookContext, task: TaskHookContext): readonly OfferedService[] {
  const places = placesOf(allocation, task);
  const interpolate = boundedInterpolation(task);
  return task.task().services.map((source) => offer(source, { allocation, task, places, interpolate }));
}

/** Maximum number of characters that references add to the services of a group or a task, which servers store. */
const MAX_GROWTH = 256 * 1_024;

/** Interpolates related settings, which share one limit. */
export function boundedInterpolation(owner: Pick<TaskHookContext, 'interpolate'>): (text: string) => string {
  let growth = 0;
  return (text) => {
    if (!text.includes('${')) return text;
    const result = owner.interpolate(text);
    growth += result.length - text.length;
    if (growth > MAX_GROWTH) throw new Error(`references add more than ${MAX_GROWTH} characters to the services`);
    return result;
  };
}

interface ServiceContext {
  readonly allocation: AllocHookContext;
  readonly task?: TaskHookContext;
  readonly places: ServicePlaces;
  readonly interpolate: (text: string) => string;
}

function offer(source: Service, { allocation, task, places, interpolate }: ServiceContext): OfferedService {
  const { allocation: current, group } = allocation.current();
  const service = interpolated(current.deploymentStatus?.canary === true ? ofCanary(source) : source, interpolate);
  const owner = task === undefined ? `group-${group.name}` : task.name;
  return {
    ...serviceAddress(service, places),
    id: `_nomad-task-${allocation.id}-${owner}-${service.name}-${service.portLabel}`,
    service,
    source,
    task: task?.name,
    places,
  };
}

/** Non-empty canary settings replace the ordinary ones as a whole. */
const ofCanary = (service: Service): Service => ({
  ...service,
  tags: service.canaryTags.length > 0 ? service.canaryTags : service.tags,
  meta: Object.keys(service.canaryMeta).length > 0 ? service.canaryMeta : service.meta,
});

function interpolated(service: Service, replace: (text: string) => string): Service {
  return {
    ...service,
    name: replace(service.name),
    portLabel: replace(service.portLabel),
    address: replace(service.address),
    tags: service.tags.map(replace),
    canaryTags: service.canaryTags.map(replace),
    meta: replacedMap(service.meta, replace),
    canaryMeta: replacedMap(service.canaryMeta, replace),
    taggedAddresses: replacedMap(service.taggedAddresses, replace),
    checks: service.checks.map((check) => interpolatedCheck(check, replace)),
  };
}

const interpolatedCheck = (check: ServiceCheck, replace: (text: string) => string): ServiceCheck => ({
  ...check,
  name: replace(check.name),
  type: replace(check.type),
  command: replace(check.command),
  args: check.args.map(replace),
  path: replace(check.path),
  protocol: replace(check.protocol),
  portLabel: replace(check.portLabel),
  initialStatus: replace(check.initialStatus),
  notes: replace(check.notes),
  method: replace(check.method),
  grpcService: replace(check.grpcService),
  header: Object.fromEntries(
    Object.entries(check.header).map(([name, values]) => [replace(name), values.map(replace)]),
  ),
});

const replacedMap = (
  map: Readonly<Record<string, string>>,
  replace: (text: string) => string,
): Readonly<Record<string, string>> =>
  Object.fromEntries(Object.entries(map).map(([key, value]) => [replace(key), replace(value)]));

function placesOf(allocation: AllocHookContext, task: TaskHookContext | undefined): ServicePlaces {
  const { allocation: current } = allocation.current();
  const { shared, tasks = {} } = current.allocatedResources ?? {};
  const ownNetworks = task === undefined ? [] : (tasks[task.name]?.networks ?? []);
  const networks = [...ownNetworks, ...(shared?.networks ?? [])];
  const [only] = networks;
  return {
    ports: [...portsOfNetworks(ownNetworks), ...(shared?.ports ?? [])],
    hostAddress: networks.length === 1 && only !== undefined ? only.ip : '',
    groupAddress: allocation.network()?.address ?? '',
    groupAddressIpv6: allocation.network()?.addressIpv6,
    driverNetwork: task?.running()?.network,
  };
}
