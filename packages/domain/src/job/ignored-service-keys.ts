import { goQuote } from '@steppe/values';
import { ignored } from './ignored-keys.js';
import type { Job } from './job.js';
import { cniNetworkName } from './network-mode.js';
import type { Service, ServiceCheck } from './service.js';
import type { TaskGroup } from './task-group.js';

/** A setting without effect, how to tell whether a service has it, and why it has none. */
type Rule = readonly [what: string, isIn: (service: Service, group: TaskGroup) => boolean, reason: string];

const anyCheck =
  (isIn: (check: ServiceCheck) => boolean) =>
  ({ checks }: Service): boolean =>
    checks.some(isIn);

const hasEntries = (map: object): boolean => Object.keys(map).length > 0;

const onlyInConsul = (key: string, isIn: (service: Service) => boolean): Rule => [
  `${key} of a service`,
  (service) => service.provider === 'nomad' && isIn(service),
  'the provider "nomad" does not support it',
];

const RULES: readonly Rule[] = [
  ['identity of a service', ({ identity }) => identity !== undefined, 'nodes use their own Consul token'],
  ['expose of a check', anyCheck(({ expose }) => expose), 'there is no service mesh'],
  ['notes of a check', anyCheck(({ notes }) => notes !== ''), 'only the job shows them'],
  [
    'IPv6 in address_mode "alloc_ipv6"',
    (service, { networks }) =>
      cniNetworkName(networks[0]?.mode) === undefined &&
      [service, ...service.checks].some(({ addressMode }) => addressMode === 'alloc_ipv6'),
    'outside of CNI networks, groups have only an IPv4 address, which is used instead',
  ],
  onlyInConsul('meta', ({ meta }) => hasEntries(meta)),
  onlyInConsul('canary_meta', ({ canaryMeta }) => hasEntries(canaryMeta)),
  onlyInConsul('tagged_addresses', ({ taggedAddresses }) => hasEntries(taggedAddresses)),
  onlyInConsul('weights', ({ weights }) => weights !== undefined),
  onlyInConsul('enable_tag_override', ({ enableTagOverride }) => enableTagOverride),
  onlyInConsul('kind', ({ kind }) => kind !== ''),
];

/** Warnings for settings of services, checks and templates that have no effect. @param job - as submitted */
export function ignoredServiceKeys({ taskGroups, namespace }: Job): readonly string[] {
  const rules: readonly Rule[] = [
    ...RULES,
    // The API returns every job with one of these values.
    ['Namespace of a service', (service) => !['', 'default', namespace].includes(service.namespace), 'servers set it'],
  ];
  const ofServices = (place: string, services: readonly Service[], group: TaskGroup): readonly string[] =>
    rules
      .filter(([, isIn]) => services.some((each) => isIn(each, group)))
      .map(([what, , reason]) => ignored(what, place, reason));
  return taskGroups.flatMap((group) => [
    ...ofServices(`group ${goQuote(group.name)}`, group.services, group),
    ...group.tasks.flatMap(({ name, services, templates }) => [
      ...ofServices(`task ${goQuote(name)}`, services, group),
      ...(templates.some(({ vaultGraceMs }) => vaultGraceMs !== 0)
        ? [ignored('vault_grace of a template', `task ${goQuote(name)}`, 'remove it')]
        : []),
    ]),
  ]);
}
