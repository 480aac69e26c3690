import type { ApiClient, OperatorHealthReply } from '@steppe/api';
import { reportIn } from '@steppe/api/internal';
import { errorMessage, parseGoBool, parseGoDuration, type FlagTable } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { formatColumns } from '../format/columns.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { jsonField } from '../shared/json-field.js';
import { formatted, OUTPUT_FLAGS } from '../shared/output-formats.js';

const CONFIGURATION = '/v1/operator/autopilot/configuration';

/** Settings in `/v1/operator/autopilot/configuration`, in the order in which they are shown. */
const SETTINGS = [
  'CleanupDeadServers',
  'LastContactThreshold',
  'MaxTrailingLogs',
  'MinQuorum',
  'ServerStabilizationTime',
  'EnableRedundancyZones',
  'DisableUpgradeMigration',
  'EnableCustomUpgrades',
] as const;

export const autopilotGetConfig = defineCommand({
  flags: { ...CLIENT_FLAGS, ...OUTPUT_FLAGS },
  takes: '',
  help: 'Shows the autopilot configuration of the region.',
  run: async ({ flags, io }) => {
    const settings = await withErrorPrefix('Error querying Autopilot configuration: ', () =>
      createCommandClient({ flags, io }).get(CONFIGURATION),
    );
    const lines = SETTINGS.map((name) => `${name} = ${settings[name]}\n`);
    io.writeOut(formatted(flags, settings) ?? lines.join(''));
    return 0;
  },
});

/** A boolean flag that requires an explicit value. */
const choice = (usage: string) => ({ kind: 'string', oneOf: ['true', 'false'], usage }) as const;

const SET_FLAGS = {
  ...CLIENT_FLAGS,
  'cleanup-dead-servers': choice('remove dead servers from the peer set when others replace them'),
  'last-contact-threshold': {
    kind: 'string',
    usage: 'time without contact to the leader after which a server is unhealthy, such as 200ms',
  },
  'max-trailing-logs': { kind: 'int', usage: 'number of log entries by which a healthy server may trail the leader' },
  'min-quorum': { kind: 'int', usage: 'minimum number of servers to keep when removing dead ones' },
  'server-stabilization-time': {
    kind: 'string',
    usage: 'how long a new server must be healthy before it becomes a voter, such as 10s',
  },
  'enable-redundancy-zones': choice('no effect'),
  'disable-upgrade-migration': choice('no effect'),
  'enable-custom-upgrades': choice('no effect'),
} as const satisfies FlagTable;

export const autopilotSetConfig = defineCommand({
  flags: SET_FLAGS,
  takes: '',
  help: 'Changes the autopilot configuration of the region. Other settings keep their values.',
  run: async ({ flags, io }) => {
    const changes = Object.entries({
      CleanupDeadServers: flagValue(flags, 'cleanup-dead-servers'),
      LastContactThreshold: durationValue(flags, 'last-contact-threshold'),
      MaxTrailingLogs: flags['max-trailing-logs'],
      MinQuorum: flags['min-quorum'],
      ServerStabilizationTime: durationValue(flags, 'server-stabilization-time'),
      EnableRedundancyZones: flagValue(flags, 'enable-redundancy-zones'),
      DisableUpgradeMigration: flagValue(flags, 'disable-upgrade-migration'),
      EnableCustomUpgrades: flagValue(flags, 'enable-custom-upgrades'),
    }).filter(([, value]) => value !== undefined);
    const client = createCommandClient({ flags, io });
    const now = await withErrorPrefix('Error querying for Autopilot configuration: ', () => client.get(CONFIGURATION));
    // Check-and-set, so that concurrent changes are not overwritten.
    const isUpdated = await withErrorPrefix('Error setting Autopilot configuration: ', () =>
      client.put(CONFIGURATION, { cas: now.ModifyIndex }, { ...now, ...Object.fromEntries(changes) }),
    );
    if (!isUpdated) {
      io.writeError('Configuration could not be atomically updated, please try again\n');
      return 1;
    }
    io.writeOut('Configuration updated!\n');
    return 0;
  },
});

type Given = Readonly<Record<string, unknown>>;

/** @throws UsageError */
function flagValue(flags: Given, name: string): boolean | undefined {
  const text = flags[name];
  if (typeof text !== 'string') return undefined;
  const value = parseGoBool(text);
  if (value === undefined) throw new UsageError(`-${name} must be true or false, got ${text}`);
  return value;
}

/** @throws UsageError */
function durationValue(flags: Given, name: string): string | undefined {
  const text = flags[name];
  if (typeof text !== 'string') return undefined;
  try {
    parseGoDuration(text);
  } catch (error) {
    throw new UsageError(`-${name}: ${errorMessage(error)}`, { cause: error });
  }
  return text;
}

export const autopilotHealth = defineCommand({
  flags: { ...CLIENT_FLAGS, json: OUTPUT_FLAGS.json },
  takes: '',
  help: 'Shows the health of the servers of the region. Exits with 1 if any is unhealthy.',
  run: async ({ flags, io }) => {
    const health = await withErrorPrefix('Error querying Autopilot configuration: ', () =>
      fetchHealth(createCommandClient({ flags, io })),
    );
    io.writeOut(formatted(flags, health) ?? healthText(health));
    return health.Healthy ? 0 : 1;
  },
});

async function fetchHealth(client: ApiClient): Promise<OperatorHealthReply> {
  try {
    return await client.get('/v1/operator/autopilot/health');
  } catch (error) {
    // An unhealthy region sends the same report with an error status.
    const report = reportIn(error);
    if (isHealthReport(report)) return report;
    throw error;
  }
}

const isHealthReport = (value: unknown): value is OperatorHealthReply =>
  typeof jsonField(value, 'Healthy') === 'boolean';

const COLUMNS = [
  'ID',
  'Name',
  'Address',
  'SerfStatus',
  'Version',
  'Leader',
  'Voter',
  'Healthy',
  'LastContact',
  'LastTerm',
  'LastIndex',
  'StableSince',
] as const;

function healthText({
  Healthy,
  FailureTolerance,
  Leader,
  Voters,
  Servers,
  ClockWarnings = [],
}: OperatorHealthReply): string {
  const rows = (Servers ?? []).map((server) =>
    COLUMNS.map((name) => (name === 'StableSince' ? timeText(server.StableSince) : `${server[name]}`)),
  );
  return [
    `Healthy: ${Healthy}`,
    `FailureTolerance: ${FailureTolerance}`,
    `Leader: ${Leader}`,
    // Nomad: only the first voter is indented.
    `Voters:  \n\t${(Voters ?? []).join('\n')}`,
    `Servers: \n${formatColumns([COLUMNS, ...rows])}`,
    ...ClockWarnings.map((warning, i) => `${i === 0 ? '\n' : ''}ClockWarning: ${warning}`),
    '\n',
  ].join('\n');
}

/** `2031-05-06T07:08:09Z` as `2031-05-06 07:08:09 +0000 UTC`. */
const timeText = (time: string): string => time.replace('T', ' ').replace('Z', ' +0000 UTC');
