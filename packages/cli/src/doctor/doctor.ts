import type { ConnectionOptions } from '@steppe/api/node';
import {
  collectMachineFacts,
  collectRegionFacts,
  Deadline,
  EXIT_CODES,
  findInstallations,
  groups,
  judge,
  localConnection,
  NODE_SAMPLE,
  skippedChecks,
  type DoctorProgram,
  type GroupedFinding,
  type Report,
} from '@steppe/operations/diagnosis/internal';
import type { FlagTable, FlagValues } from '@steppe/values';
import { oneLine } from '@steppe/values/internal';
import { RECEIVER_FLAGS } from '../notifications/receiver-flags.js';
import type { CliIo } from '../shared/cli-io.js';
import { CLIENT_FLAGS, defineCommand, findLiveConnection, UsageError, type Command } from '../shared/command.js';
import { positiveDuration } from '../shared/duration-flag.js';

const FLAGS = {
  ...CLIENT_FLAGS,
  config: {
    kind: 'strings',
    value: 'path',
    usage: 'configuration file or directory of the agent on this machine; default those of steppe init and join',
  },
  skip: { kind: 'strings', value: 'check', usage: 'checks or groups to skip, such as security.acl,jobs' },
  'all-nodes': {
    kind: 'bool',
    usage: `ask every node for its clock, disks, certificates and health, not only ${NODE_SAMPLE}`,
  },
  timeout: { kind: 'string', value: 'duration', usage: 'time limit; default 12s, or 2m with -all-nodes' },
  json: { kind: 'bool', usage: 'print the report as JSON' },
  watch: { kind: 'bool', usage: 'keep checking, and print or send what begins and ends' },
  ...RECEIVER_FLAGS,
} as const satisfies FlagTable;

const DEFAULT_ADDRESS = 'http://127.0.0.1:4646';

/** The text is for reading; JSON has everything. */
const MAX_SUBJECTS = 5;
const MAX_OF_A_KIND = 10;

const moreOf = (count: number, what: string): readonly string[] =>
  count > MAX_OF_A_KIND ? [`${count - MAX_OF_A_KIND} more ${what} are in the output of -json.`] : [];

const findingLines = ({ id, severity, subjects, cause, remedy }: GroupedFinding): readonly string[] => [
  `[${severity}] ${id}: ${subjectText(subjects)}`,
  `  Cause:  ${cause}`,
  `  Remedy: ${remedy}`,
];

export const createDoctor = (program: DoctorProgram): Command =>
  defineCommand({
    flags: FLAGS,
    takes: '',
    help: 'Checks this machine and the region, and changes nothing. Exits with 0 if all is well, 1 for a warning, 2 for a critical finding, and 3 if it could not check everything.',
    failure: EXIT_CODES.unknown,
    run: async ({ flags, io }) => {
      refuseUnusedFlags(flags);
      const skipped = skippedChecks(flags.skip ?? []);
      const allNodes = flags['all-nodes'] === true;
      const deadline = new Deadline(positiveDuration('-timeout', flags.timeout ?? (allNodes ? '2m' : '12s')) / 1e6);
      const installations = findInstallations(flags.config ?? [], io.environment);
      const configs = installations.flatMap(({ loaded }) => ('value' in loaded ? loaded.value.config : []));
      const connect = (): Promise<ConnectionOptions> =>
        chooseConnection({ flags, io }, configs.map(localConnection)[0]);
      if (flags.watch === true) {
        const { runWatch } = await import('./watch-command.js');
        await runWatch({ flags, io, program, installations, skip: skipped, connect });
        return EXIT_CODES.ok;
      }
      const connection = await connect();
      const [machine, region] = await Promise.all([
        collectMachineFacts(installations, { program, environment: io.environment }, deadline),
        collectRegionFacts(connection, { allNodes }, deadline),
      ]);
      const report = judge({ nowMs: Date.now(), machine, region }, skipped);
      io.writeOut(flags.json === true ? reportJson(report) : reportText(report));
      return EXIT_CODES[report.status];
    },
  });

function refuseUnusedFlags(flags: FlagValues<typeof FLAGS>): void {
  const isWatching = flags.watch === true;
  const unused = isWatching ? ['json', 'timeout'] : Object.keys(RECEIVER_FLAGS);
  const [name] = Object.entries(flags).find(([each, value]) => unused.includes(each) && value !== undefined) ?? [];
  if (name !== undefined) throw new UsageError(`-${name} ${isWatching ? 'cannot be combined with' : 'needs'} -watch`);
}

/** If nothing names an agent, the configuration on this machine says how to reach one. */
async function chooseConnection(
  source: { readonly flags: FlagValues<typeof FLAGS>; readonly io: CliIo },
  local: Partial<ConnectionOptions> | undefined,
): Promise<ConnectionOptions> {
  const given = await findLiveConnection(source);
  const { STEPPE_ADDR, NOMAD_ADDR } = source.io.environment;
  const isNamed = (source.flags.address ?? STEPPE_ADDR ?? NOMAD_ADDR ?? '') !== '' || given.address !== DEFAULT_ADDRESS;
  if (isNamed || local === undefined) return given;
  const set = Object.entries(given).filter(([name, value]) => name !== 'address' && value !== '');
  return { ...given, ...local, ...Object.fromEntries(set) };
}

function subjectText(subjects: readonly string[]): string {
  const named = subjects.slice(0, MAX_SUBJECTS).join(', ');
  return subjects.length > MAX_SUBJECTS ? `${named} and ${subjects.length - MAX_SUBJECTS} more` : named;
}

function reportJson({ status, findings, gaps, passed, skipped, notes }: Report): string {
  const report = {
    Status: status,
    Findings: findings.map(({ id, kind, severity, subjects, cause, remedy }) => ({
      ID: id,
      Kind: kind,
      Severity: severity,
      Subject: subjectText(subjects),
      Subjects: subjects,
      Cause: cause,
      Remedy: remedy,
    })),
    NotChecked: gaps.map(({ id, subjects, reason }) => ({ ID: id, Subjects: subjects, Reason: reason })),
    Passed: passed,
    Skipped: skipped,
    Notes: notes,
  };
  return `${JSON.stringify(report, undefined, 2)}\n`;
}

/** The first line is the summary, which monitoring systems show. */
function reportText(report: Report): string {
  const { findings, skipped, notes } = report;
  const paragraphs = [
    [summaryOf(report)],
    ...groups(findings, ({ id, severity }) => `${id} ${severity}`).flatMap((group) => [
      ...group.slice(0, MAX_OF_A_KIND).map(findingLines),
      moreOf(group.length, `findings of ${group[0].id}`),
    ]),
    gapLines(report),
    [...(skipped.length > 0 ? [`Skipped: ${skipped.join(', ')}`] : []), ...notes],
  ].filter((lines) => lines.length > 0);
  return `${paragraphs.map((lines) => lines.map(oneLine).join('\n')).join('\n\n')}\n`;
}

function gapLines({ gaps }: Report): readonly string[] {
  if (gaps.length === 0) return [];
  const byCause = groups(gaps, ({ reason, subjects }) => [reason, ...subjects].join('\n'));
  const lines = byCause.slice(0, MAX_OF_A_KIND).flatMap((group) => {
    const [{ reason, subjects }] = group;
    return [
      `  ${group.map(({ id }) => id).join(', ')}`,
      `    ${subjects.length > 0 ? `For ${subjectText(subjects)}: ` : ''}${reason}`,
    ];
  });
  return ['Not checked:', ...lines, ...moreOf(byCause.length, 'reasons')];
}

function summaryOf({ status, findings, gaps, passed }: Report): string {
  const count = (wanted: string): number => findings.filter(({ severity }) => severity === wanted).length;
  const incomplete = new Set(gaps.map(({ id }) => id)).size;
  const ofFindings = `${count('critical')} critical, ${count('warning')} warning, ${count('info')} info`;
  return `${status.toUpperCase()}: ${ofFindings}; checks: ${passed.length} passed, ${incomplete} incomplete`;
}
