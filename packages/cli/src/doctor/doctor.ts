import type { ConnectionOptions } from '@steppe/api/node';
import type { FlagTable, FlagValues } from '@steppe/values';
import { shorten } from '@steppe/values';
import type { CliIo } from '../shared/cli-io.js';
import { CLIENT_FLAGS, connectionOf, defineCommand, UsageError } from '../shared/command.js';
import { positiveDuration } from '../shared/duration-flag.js';
import { CHECKS } from './checks/all-checks.js';
import { Deadline } from './facts/deadline.js';
import { findInstallations } from './facts/installations.js';
import { localConnection } from './facts/local-agent.js';
import { collectMachineFacts } from './facts/machine-facts.js';
import { NODE_SAMPLE, collectRegionFacts } from './facts/region-facts.js';
import { reportJson, reportText } from './report-output.js';
import { EXIT_CODES, judge } from './report.js';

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
} as const satisfies FlagTable;

const DEFAULT_ADDRESS = 'http://127.0.0.1:4646';

export const doctor = defineCommand({
  flags: FLAGS,
  takes: '',
  help: 'Checks this machine and the region, and changes nothing. Exits with 0 if all is well, 1 for a warning, 2 for a critical finding, and 3 if it could not check everything.',
  failure: EXIT_CODES.unknown,
  run: async ({ flags, io }) => {
    const skipped = skippedChecks(flags.skip ?? []);
    const allNodes = flags['all-nodes'] === true;
    const deadline = new Deadline(positiveDuration('-timeout', flags.timeout ?? (allNodes ? '2m' : '12s')) / 1e6);
    const installations = findInstallations(flags.config ?? [], io.environment);
    const configs = installations.flatMap(({ loaded }) => ('value' in loaded ? loaded.value.config : []));
    const connection = chooseConnection({ flags, io }, configs.map(localConnection)[0]);
    const [machine, region] = await Promise.all([
      collectMachineFacts(installations, io.environment, deadline),
      collectRegionFacts(connection, { allNodes }, deadline),
    ]);
    const report = judge({ nowMs: Date.now(), machine, region }, skipped);
    io.writeOut(flags.json === true ? reportJson(report) : reportText(report));
    return EXIT_CODES[report.status];
  },
});

/** @throws UsageError for a name that selects no check, or if no check remains */
function skippedChecks(values: readonly string[]): ReadonlySet<string> {
  const ids = CHECKS.map(({ id }) => id);
  const names = values.flatMap((value) => value.split(',').map((name) => name.trim())).filter((name) => name !== '');
  const skipped = new Set(
    names.flatMap((name) => {
      const selected = ids.filter((id) => id === name || id.startsWith(`${name}.`));
      if (selected.length > 0) return selected;
      throw new UsageError(`-skip: there is no check "${shorten(name)}". The checks are ${ids.join(', ')}`);
    }),
  );
  if (skipped.size === ids.length) throw new UsageError('-skip leaves no check to run');
  return skipped;
}

/** If nothing names an agent, the configuration on this machine says how to reach one. */
function chooseConnection(
  source: { readonly flags: FlagValues<typeof FLAGS>; readonly io: CliIo },
  local: Partial<ConnectionOptions> | undefined,
): ConnectionOptions {
  const given = connectionOf(source);
  const { STEPPE_ADDR, NOMAD_ADDR } = source.io.environment;
  const isNamed = (source.flags.address ?? STEPPE_ADDR ?? NOMAD_ADDR ?? '') !== '' || given.address !== DEFAULT_ADDRESS;
  if (isNamed || local === undefined) return given;
  const set = Object.entries(given).filter(([name, value]) => name !== 'address' && value !== '');
  return { ...given, ...local, ...Object.fromEntries(set) };
}
