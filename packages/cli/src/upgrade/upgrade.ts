import { UnexpectedResponse } from '@steppe/api';
import { versionRefusal } from '@steppe/domain/internal';
import { findInstallations, roleOf } from '@steppe/operations/diagnosis/internal';
import { withDeadline } from '@steppe/runtime/internal';
import { layoutOf, startMachine, type SetupHost } from '@steppe/setup/internal';
import { errorMessage, goQuote, type FlagTable, type FlagValues } from '@steppe/values';
import type { CliIo } from '../shared/cli-io.js';
import {
  CLIENT_FLAGS,
  connectionOf,
  createCommandClient,
  defineCommand,
  isAddressGiven,
  UsageError,
  type Command,
} from '../shared/command.js';
import { positiveDuration } from '../shared/duration-flag.js';
import { describeOutdated, type AgentVersion } from '../shared/region-versions.js';
import { checkJobs, type JobsCheck } from './check-jobs.js';
import { checkAgent, type AgentCheck } from './check-machine.js';
import type { Connection, Renewal, renewFromMachine } from './renew-jobs.js';
import { agentItems, describeObstacles, jobItems, joinItems, oldestOf, problemItems } from './report.js';

const NS_PER_MS = 1e6;
const REGION_TIMEOUT_MS = 30_000;

const FLAGS = {
  ...CLIENT_FLAGS,
  check: {
    kind: 'bool',
    usage: 'only print the upgrade notes that apply to this machine and, with a token, to the jobs',
  },
  config: {
    kind: 'strings',
    value: 'file',
    usage: 'with -check, the configuration of an agent that was set up by hand',
  },
  dir: { kind: 'string', value: 'directory', usage: 'the -dir with which this machine was set up' },
  force: {
    kind: 'bool',
    usage:
      'restart even if the check fails, the region needs this server or has agents that are too old, or a newer version runs',
  },
  from: { kind: 'string', usage: 'version for which to show the notes; default the one that runs' },
  jobs: {
    kind: 'bool',
    usage:
      "only renew Steppe's own jobs, with a management token, when all agents are upgraded; false leaves them as they are",
  },
  timeout: {
    kind: 'string',
    value: 'duration',
    usage: 'time to wait until the region can spare this server; default 2m',
  },
} as const satisfies FlagTable;

interface Context {
  readonly flags: FlagValues<typeof FLAGS>;
  readonly io: CliIo;
  readonly host: SetupHost;
}

/**
 * Creates the `upgrade` command of `steppe` or `steppe-worker`.
 * @param renew - renews the built-in jobs; only `steppe` passes it, because the worker lacks their programs
 */
export const createUpgrade = (
  hostOf: (io: CliIo) => SetupHost,
  renew: typeof renewFromMachine = withoutPrograms,
): Command =>
  defineCommand({
    flags: FLAGS,
    takes: '',
    help: 'After an installation, restarts the agents that `init` or `join` has set up on this machine with the new version. A server waits until the quorum can spare it. Returns when the agents are healthy, and their region sees them. Tasks keep running if a client is back within 5 minutes. It warns if a client returns too late. Needs no token. If the whole region then has this version, and a management token is at hand, it renews an unsafe ingress, the watcher, the job of the backups and the file servers of apps. Exit code 1 if an agent older than 0.6.0 runs, if running work would fail, or if the new version would not start, or has not.',
    hasOwnAdvice: true,
    run: async ({ flags, io }) => {
      checkFlags(flags);
      const waitMs = positiveDuration('-timeout', flags.timeout ?? '2m') / NS_PER_MS;
      const context = { flags, io, host: hostOf(io) };
      const renewJobs = (connection: Connection): Promise<Renewal> =>
        renew({ flags, io }, () => layoutOf('server', flags.dir, context.host), connection);
      if (flags.jobs === true) {
        const renewal = await renewJobs(
          isAddressGiven(context) || connectionOf(context).token !== '' ? 'usual' : 'either',
        );
        if ('code' in renewal) return renewal.code;
        throw new Error(`Nothing was renewed: ${renewal.obstacle}.`);
      }
      const found = findInstallations(flags.config ?? (flags.dir === undefined ? [] : [flags.dir]), io.environment);
      const agents = await Promise.all(found.map((installation) => checkAgent(installation, context.host)));
      if (flags.check === true) return printCheck(agents, context);
      const region = await readOwnRegion(agents, context);
      const tooOld = describeOutdated([...versionsOf(agents), ...(region?.versions ?? [])]);
      if (tooOld !== '') throw new Error(`${tooOld}Nothing was changed.`);
      const outdated = agents.filter(({ runningVersion }) => runningVersion !== context.host.version);
      const { obstacles, notes } = joinItems(outdated.map((agent) => agentItems(agent, region, flags.from, io)));
      const fromJobs = region === undefined || outdated.length === 0 ? [] : jobItems(region).obstacles;
      const refusal = describeRefusal(agents, [...obstacles, ...fromJobs], context.host);
      if (refusal !== '' && flags.force !== true) throw new Error(`Nothing was changed.\n${refusal.trimEnd()}`);
      if (notes.length > 0) io.writeOut(`Upgrade notes for this machine:\n${notes.join('')}\n`);
      await startMachine(flags.dir === undefined ? {} : { dir: flags.dir }, context.host, {
        force: flags.force,
        waitMs,
      });
      return flags.jobs === false ? 0 : reportRenewal(await renewJobs(region === undefined ? 'own' : 'either'), io);
    },
  });

const withoutPrograms = async (): Promise<Renewal> => ({ obstacle: 'that needs the program `steppe`' });

/**
 * Reports a renewal that follows an upgrade. An obstacle is no failure here, because the renewal can be done later.
 * @returns the exit code
 */
export function reportRenewal(renewal: Renewal, io: CliIo): number {
  if ('code' in renewal) return renewal.code;
  io.writeOut(
    `Steppe's own jobs were not renewed: ${renewal.obstacle}. When all agents are upgraded, run \`steppe upgrade -jobs\` with a management token.\n`,
  );
  return 0;
}

function checkFlags(flags: Context['flags']): void {
  if (flags.from !== undefined && !/^\d+\.\d+\.\d+(-\w+)?$/.test(flags.from))
    throw new UsageError(`-from must be a version such as 0.6.0, got ${goQuote(flags.from)}`);
  const tooOld = versionRefusal('With this -from, the region', flags.from);
  if (tooOld !== undefined) throw new Error(`${tooOld}.`);
  if (flags.config !== undefined && flags.dir !== undefined) throw new UsageError('-config cannot be used with -dir');
  const ineffective = (flags.check === true ? (['force', 'jobs', 'timeout'] as const) : []).find(
    (flag) => flags[flag] !== undefined,
  );
  if (ineffective !== undefined) throw new UsageError(`-${ineffective} cannot be used with -check`);
  if (flags.config !== undefined && flags.check !== true)
    throw new UsageError(
      '-config needs -check. Restart an agent that was set up by hand in the way that you have started it',
    );
}

const versionsOf = (agents: readonly AgentCheck[]): readonly AgentVersion[] =>
  agents.flatMap(({ loaded, runningVersion: version }) =>
    loaded === undefined || version === undefined
      ? []
      : { role: roleOf(loaded.config), name: loaded.config.name, version },
  );

/**
 * Checks the jobs and versions of the region if there is a token. A failure does not stop the upgrade, which needs no
 * token and may be what repairs the region.
 */
async function readOwnRegion(agents: readonly AgentCheck[], context: Context): Promise<JobsCheck | undefined> {
  const { flags, io, host } = context;
  const region = await withDeadline({ clock: host.clock, timeoutMs: REGION_TIMEOUT_MS }, async (signal) => {
    const source = { flags, io: { environment: io.environment } };
    if (flags.force === true || connectionOf(source).token === '') return undefined;
    return checkJobs(createCommandClient(source), [], signal);
  }).catch((error: unknown) => {
    io.writeOut(`The jobs were not checked: ${errorMessage(error)}\n`);
    return undefined;
  });
  // The result is ignored if the connection leads to another cluster than the one of this machine's agents.
  const names = new Set(agents.map(({ loaded }) => loaded?.config.name));
  return region?.versions.some(({ name }) => names.has(name)) === true ? region : undefined;
}

/** Explains why the upgrade must not go on. The text is empty if it may. */
function describeRefusal(agents: readonly AgentCheck[], obstacles: readonly string[], host: SetupHost): string {
  const problems = problemItems(agents);
  const failures = problems.length > 0 ? `Version ${host.version} would not start:\n${problems.join('')}` : '';
  return `${failures}${describeObstacles(obstacles)}`;
}

async function printCheck(agents: readonly AgentCheck[], context: Context): Promise<number> {
  const { flags, io, host } = context;
  const jobs = await readJobs(agents, context);
  const versions = [...versionsOf(agents), ...(typeof jobs === 'string' ? [] : jobs.versions)];
  const tooOld = describeOutdated(versions);
  if (tooOld !== '') throw new Error(`${tooOld}\`steppe upgrade -check\` of that release has the notes for that step.`);
  const running = oldestOf(versions.map(({ version }) => version));
  const from = flags.from ?? running;
  const fromAgents = agents.map((agent) =>
    agentItems(agent, typeof jobs === 'string' ? undefined : jobs, flags.from, io),
  );
  const fromJobs = typeof jobs === 'string' ? [] : [jobItems(jobs, from)];
  const { obstacles, notes } = joinItems([...fromAgents, ...fromJobs]);
  const refusal = describeRefusal(agents, obstacles, host);
  const scope = [
    agents.length === 0
      ? 'This machine has no agent; -dir or -config names one.'
      : `Checked ${agents.map(({ subject }) => subject).join(', ')}.`,
    typeof jobs === 'string'
      ? `The jobs were not checked: ${jobs}`
      : `Jobs checked: ${jobs.checked}.${jobs.denied > 0 ? ` The token may not read ${jobs.denied} more.` : ''}`,
    ...(typeof jobs === 'string' ? [] : jobs.unreadable).map(
      (kind) => `The token may not read ${kind}, so a note that depends on that may be missing.`,
    ),
  ];
  const isUnchecked = typeof jobs === 'string' && agents.every(({ loaded }) => loaded === undefined);
  const isPartial = typeof jobs === 'string' || jobs.denied > 0;
  const finding = `No upgrade note applies${isPartial ? ' to what was checked, but one may apply to jobs that were not' : ''}.`;
  const verdict = isUnchecked ? 'Nothing was checked, so any upgrade note may apply.' : finding;
  const sections = [
    `Upgrade from ${from ?? 'an unknown version, which -from can name,'} to ${host.version}.\n${scope.join('\n')}\n`,
    refusal,
    notes.length > 0 ? `Notes that apply:\n${notes.join('')}` : '',
    notes.length + obstacles.length === 0 ? `${verdict}\n` : '',
  ];
  io.writeOut(sections.filter(Boolean).join('\n'));
  return refusal === '' ? 0 : 1;
}

/**
 * Checks the region's jobs.
 * @returns the reason as a string, if they cannot be read
 */
async function readJobs(agents: readonly AgentCheck[], { flags, io, host }: Context): Promise<JobsCheck | string> {
  const needsToken = 'that needs a token with list-jobs and read-job.';
  try {
    const client = createCommandClient({ flags, io });
    const jobs = await checkJobs(
      client,
      agents.flatMap(({ loaded }) =>
        loaded?.config.client.enabled === true ? loaded.config.name || host.hostName : [],
      ),
    );
    // Listing all namespaces gives a caller without rights an empty list, so one namespace is listed to get the 403.
    if (jobs.checked === 0 && connectionOf({ flags, io }).token === '')
      await client.get('/v1/jobs', { namespace: 'default' });
    return jobs;
  } catch (error) {
    if (error instanceof UnexpectedResponse) return error.status === 403 ? needsToken : errorMessage(error);
    return `${errorMessage(error)}; -address or NOMAD_ADDR names the agent to ask.`;
  }
}
