import { goQuote } from '@steppe/values';
import type { JobNetwork } from '../resources.js';
import type { Service, ServiceCheck } from '../service.js';
import type { Task } from '../task.js';
import { partProblems } from './problem-text.js';
import { CONNECTING_TYPES } from './service-checks.js';
import { serviceProblems } from './services.js';

export const portLabels = (networks: readonly JobNetwork[]): ReadonlySet<string> =>
  new Set(
    networks.flatMap(({ reservedPorts, dynamicPorts }) =>
      [...reservedPorts, ...dynamicPorts].map(({ label }) => label),
    ),
  );

/** Problems with the services of a task. @param ofGroup - port labels of its group */
export function taskServiceProblems({ services, resources }: Task, ofGroup: ReadonlySet<string>): readonly string[] {
  const names = new Set<string>();
  const ofTask = portLabels(resources?.networks ?? []);
  const users = new Map<string, string[]>();
  const problems = services.flatMap((service, index) => {
    const { name, portLabel, addressMode } = service;
    const key = `${name}${portLabel}`;
    const isTwice = names.has(key);
    names.add(key);
    for (const label of labelsOf(service)) {
      if (ofGroup.has(label) || ofTask.has(label)) continue;
      if (!users.has(label)) users.set(label, []);
      users.get(label)?.push(name);
    }
    return [
      ...partProblems(`service[${index}] ${goQuote(name)} validation failed: `, serviceProblems(service)),
      ...(isTwice ? [`service ${goQuote(name)} is duplicate`] : []),
      ...(isOfGroup(addressMode)
        ? [onlyInGroup(`service ${goQuote(name)}`, `address_mode=${goQuote(addressMode)}`, 'services')]
        : []),
      ...(service.connect === undefined
        ? []
        : [`service ${goQuote(name)} cannot have "connect" block, only services defined in a "group" block can`]),
      ...checkProblems(service),
    ];
  });
  return [
    ...problems,
    ...[...users].map(
      ([port, used]) => `port label ${goQuote(port)} referenced by services ${used.join(', ')} does not exist`,
    ),
  ];
}

/** Port labels that a service and its checks refer to. A driver may have further ports, given by number. */
function labelsOf({ portLabel, addressMode, checks }: Service): ReadonlySet<string> {
  const isOfDriver = addressMode === 'driver' && isNumber(portLabel);
  const ofChecks = checks.map((check) => check.portLabel).filter((label) => !isNumber(label));
  return new Set([...(isOfDriver ? [] : [portLabel]), ...ofChecks].filter((label) => label !== ''));
}

const isNumber = (text: string): boolean => /^[+-]?\d+$/.test(text);
const isOfGroup = (addressMode: string): boolean => addressMode === 'alloc' || addressMode === 'alloc_ipv6';
const onlyInGroup = (what: string, mode: string, those: string): string =>
  `${what} cannot use ${mode}, only ${those} defined in a "group" block can use this mode`;

function checkProblems(service: Service): readonly string[] {
  const names = new Set<string>();
  return service.checks.flatMap((check) => {
    const isTwice = names.has(check.name);
    names.add(check.name);
    const problem = checkPortProblem(check, service);
    return [
      ...(isTwice ? [`check ${goQuote(check.name)} is duplicate`] : []),
      ...(problem === undefined ? [] : [problem]),
    ];
  });
}

function checkPortProblem(check: ServiceCheck, service: Service): string | undefined {
  const { name, type, addressMode, portLabel } = check;
  if (!CONNECTING_TYPES.has(type)) return undefined;
  if (isOfGroup(addressMode)) {
    // As in Nomad, this is the name of the service.
    return `check ${goQuote(service.name)} cannot use address_mode=${goQuote(addressMode)}, only checks defined in a "group" service block can use this mode`;
  }
  const port = portLabel || service.portLabel;
  if (port === '') return `check ${goQuote(name)} is missing a port`;
  if (!isNumber(port)) return undefined;
  if (addressMode !== 'driver') {
    return `check ${goQuote(name)} cannot use a numeric port ${port} without setting address_mode="driver"`;
  }
  return Number(port) > 0 ? undefined : `check ${goQuote(name)} has invalid numeric port ${port}`;
}
