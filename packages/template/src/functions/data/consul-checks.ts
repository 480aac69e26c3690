import { formatGoDuration, parseGoDuration } from '@steppe/values';
import { goFunction } from '../../values/go-function.js';
import { GoInteger, GoList, textList, type GoObject, type GoValue } from '../../values/go-value.js';
import { boolFields, indexFields, intFields, mapOf, omitEmpty, stringFields, structOf } from './consul-structs.js';
import { member, stringOrEmpty, textsOf } from './json-members.js';

const CHECK = '*api.HealthCheck';
const DURATIONS: readonly string[] = ['Interval', 'Timeout', 'DeregisterCriticalServiceAfter'];

/** Converts the checks of an instance from the form of Consul's HTTP API. */
export const checksOf = (checks: readonly GoValue[]): GoList =>
  new GoList(CHECK, checks.map(checkOf), {
    type: 'api.HealthChecks',
    methods: { AggregatedStatus: goFunction([], () => statusOf(checks)) },
  });

/** The worst status of the checks; empty if one is unknown, which the catalog accepts. */
export function statusOf(checks: readonly GoValue[]): string {
  const known = ['maintenance', 'critical', 'warning', 'passing'];
  const statuses = checks.map((check) =>
    /^_(?:node_maintenance$|service_maintenance:)/.test(stringOrEmpty(member(check, 'CheckID')))
      ? 'maintenance'
      : stringOrEmpty(member(check, 'Status')),
  );
  if (statuses.some((status) => !known.includes(status))) return '';
  return known.find((status) => statuses.includes(status)) ?? 'passing';
}

function checkOf(check: GoValue): GoObject {
  const fields = {
    ...stringFields(check, 'Node', 'CheckID', 'Name', 'Status', 'Notes', 'Output', 'ServiceID', 'ServiceName'),
    ServiceTags: textList(textsOf(member(check, 'ServiceTags'))),
    ...stringFields(check, 'Type', 'Namespace', 'Partition'),
    ...intFields(check, 'ExposedPort'),
    ...stringFields(check, 'PeerName'),
    Definition: definitionOf(member(check, 'Definition')),
    ...indexFields(check),
  };
  return structOf(CHECK, fields, omitEmpty(fields, 'Namespace', 'Partition', 'PeerName'));
}

function definitionOf(definition: GoValue): GoObject {
  const request = {
    ...stringFields(definition, 'HTTP'),
    Header: mapOf(member(definition, 'Header'), '[]string', (values) => textList(textsOf(values))),
    ...stringFields(definition, 'Method', 'Body', 'TLSServerName'),
    ...boolFields(definition, 'TLSSkipVerify'),
    ...stringFields(definition, 'TCP'),
    ...boolFields(definition, 'TCPUseTLS'),
    ...stringFields(definition, 'UDP', 'GRPC', 'OSService'),
    ...boolFields(definition, 'GRPCUseTLS'),
  };
  const session = stringFields(definition, 'SessionName');
  const durations = (suffix: string, convert: (nanoseconds: bigint) => GoValue): Record<string, GoValue> =>
    Object.fromEntries(
      DURATIONS.map((name) => [
        name + suffix,
        convert(parseGoDuration(stringOrEmpty(member(definition, name)) || '0s')),
      ]),
    );
  return structOf(
    'api.HealthCheckDefinition',
    {
      ...request,
      ...durations('Duration', formatGoDuration),
      ...session,
      ...durations('', (each) => new GoInteger('int64', each)),
    },
    { ...durations('', formatGoDuration), ...request, ...omitEmpty(session, 'SessionName') },
  );
}
