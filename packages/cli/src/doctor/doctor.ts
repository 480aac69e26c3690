import type { ConnectionOptions } from '@steppe/api/node';
import {
  collectMachineFacts,
  collectRegionFacts,
  Deadline,
  EXIT_CODES,
  findInstallations,
  judge,
  localConnection,
  NODE_SAMPLE,
  skippedChecks,
  type DoctorProgram,
} from '@steppe/operations/diagnosis/internal';
import type { FlagTable, FlagValues } from '@steppe/values';
import { RECEIVER_FLAGS } from '../notifications/receiver-flags.js';
import type { CliIo } from '../shared/cli-io.js';
import { CLIENT_FLAGS, defineCommand, findLiveConnection, UsageError, type Command } from '../shared/command.js';
import { positiveDuration } from '../shared/duration-flag.js';
import { reportJson, reportText } from './report-format.js';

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
