import type { RequestParameters } from '@steppe/api';
import { SystemClock } from '@steppe/runtime';
import { AbortScope } from '@steppe/runtime/internal';
import { errorMessage, parseGoDuration } from '@steppe/values';
import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CLIENT_FLAGS, createCommandClient, connectionOf, defineCommand, UsageError } from '../../shared/command.js';
import { captureCluster, captureHost, captureState, versionWarnings } from './capture-cluster.js';
import { captureEvents, captureLog, exportLog } from './capture-logs.js';
import { captureProfiles } from './capture-profiles.js';
import { DebugBundle } from './debug-bundle.js';
import { DebugSession } from './debug-session.js';
import { debugTargets, type DebugTarget, type DebugTargets } from './debug-targets.js';
import { SHOWN_LEVELS } from '../../shared/log-levels.js';
import { Redactor } from './redactor.js';
import { writeTarGz } from './tar-archive.js';

/** Exit code if the directory or the archive cannot be written. */
const NOT_WRITTEN = 2;

export const operatorDebug = defineCommand({
  flags: {
    ...CLIENT_FLAGS,
    duration: { kind: 'string', usage: 'how long to follow logs; default 5m' },
    interval: { kind: 'string', usage: 'interval between captures of the cluster state; default 30s' },
    'server-id': {
      kind: 'string',
      value: 'member name',
      usage: 'names or IDs of servers, separated by commas, or leader, or all; default all',
    },
    'node-id': {
      kind: 'string',
      value: 'node id or prefix',
      usage: 'IDs, prefixes or names of nodes, separated by commas, or all; default all',
    },
    'node-class': { kind: 'string', usage: 'capture only nodes of this class' },
    'max-nodes': { kind: 'int', usage: 'maximum number of nodes, 0 for all; default 10' },
    'log-level': { kind: 'string', oneOf: SHOWN_LEVELS, usage: 'level of the logs; default TRACE' },
    'log-include-location': { kind: 'bool', usage: 'include file and line of each log call; default true' },
    'log-file-export': { kind: 'bool', usage: 'also capture the log file of each agent' },
    'log-lookback': { kind: 'string', usage: 'also capture this much of the system journal, such as 72h' },
    'pprof-duration': { kind: 'string', usage: 'duration of each CPU profile and trace; default 1s' },
    'pprof-interval': { kind: 'string', usage: 'interval between profiles; default 30s' },
    'event-topic': { kind: 'string', usage: 'events to capture, as <topic>[:<key>] separated by commas; default all' },
    'event-index': { kind: 'int', usage: 'capture events from this index; default 0' },
    stale: { kind: 'bool', usage: 'let any server respond, possibly with stale data' },
    output: {
      kind: 'string',
      value: 'directory',
      usage: 'write a subdirectory of this directory instead of an archive',
    },
    verbose: { kind: 'bool', usage: 'list failed captures' },
  },
  takes: '',
  help: 'Captures logs, profiles and the state of a cluster in one archive, without secrets. Exits with 2 if it cannot write.',
  run: async ({ flags, io }) => {
    const plan = planOf(flags);
    const client = createCommandClient({ flags, io });
    io.writeOut('Starting debugger...\n\n');
    const query: RequestParameters = flags.stale === true ? { stale: '' } : {};
    const targets = await debugTargets(client, {
      region: connectionOf({ flags, io }).region,
      serverIds: listOf(flags['server-id'] ?? 'all'),
      nodeIds: listOf(flags['node-id'] ?? 'all'),
      nodeClass: flags['node-class'] ?? '',
      maxNodes: flags['max-nodes'] ?? 10,
      query,
    });
    const all = [...targets.servers, ...targets.nodes];
    for (const warning of [...targets.warnings, ...versionWarnings(all)]) io.writeError(`${warning}\n`);
    io.writeOut(summary(targets, plan));

    const name = `steppe-debug-${stamp()}`;
    let directory: string;
    try {
      directory = await createOutputDirectory(flags.output, name);
    } catch (error) {
      io.writeError(`Failed to create the output directory: ${errorMessage(error)}\n`);
      return NOT_WRITTEN;
    }
    const { token, httpAuth } = connectionOf({ flags, io });
    const bundle = new DebugBundle(
      directory,
      new Redactor([token, httpAuth, httpAuth.slice(httpAuth.indexOf(':') + 1)]),
    );
    const scope = new AbortScope({ clock: new SystemClock(), timeoutMs: plan.durationMs });
    const stopListening = io.onInterrupt(() => scope.abort());
    try {
      io.writeOut('Capturing cluster data...\n');
      await bundle.writeJson('cluster/cli-flags.json', flags);
      await capture(
        new DebugSession({ client, bundle, signal: scope.signal, query, show: io.writeOut }),
        targets,
        all,
        plan,
      );
      await bundle.close({ Name: name, Servers: targets.servers.length, Clients: targets.nodes.length });
      const archive = `${name}.tar.gz`;
      if (flags.output === undefined) await writeTarGz({ directory, paths: bundle.paths, root: name, file: archive });
      printFailures(bundle, io.writeOut, flags.verbose === true);
      io.writeOut(
        flags.output === undefined ? `Created debug archive: ${archive}\n` : `Created debug directory: ${directory}\n`,
      );
      return 0;
    } catch (error) {
      io.writeError(`Failed to write the capture: ${errorMessage(error)}\n`);
      return NOT_WRITTEN;
    } finally {
      scope.abort();
      stopListening();
      if (flags.output === undefined) await rm(directory, { recursive: true, force: true });
    }
  },
});

interface Plan {
  readonly durationMs: number;
  readonly intervalMs: number;
  readonly pprofSeconds: number;
  readonly pprofIntervalMs: number;
  readonly log: RequestParameters;
  /** Parameters of the export of past logs; absent if none is requested. */
  readonly logExport?: RequestParameters;
  readonly eventIndex: number;
  readonly eventTopics: readonly string[];
  readonly shown: readonly (readonly [string, string])[];
}

function planOf(flags: {
  readonly duration?: string;
  readonly interval?: string;
  readonly 'pprof-duration'?: string;
  readonly 'pprof-interval'?: string;
  readonly 'log-level'?: string;
  readonly 'log-include-location'?: boolean;
  readonly 'log-file-export'?: boolean;
  readonly 'log-lookback'?: string;
  readonly 'max-nodes'?: number;
  readonly 'event-index'?: number;
  readonly 'event-topic'?: string;
}): Plan {
  const duration = flags.duration ?? '5m';
  const interval = flags.interval ?? '30s';
  const pprofDuration = flags['pprof-duration'] ?? '1s';
  const pprofInterval = flags['pprof-interval'] ?? '30s';
  if ((flags['max-nodes'] ?? 0) < 0) throw new UsageError(`-max-nodes must not be negative, got ${flags['max-nodes']}`);
  if ((flags['event-index'] ?? 0) < 0) {
    throw new UsageError(`-event-index must not be negative, got ${flags['event-index']}`);
  }
  return {
    durationMs: durationOf('duration', duration),
    intervalMs: durationOf('interval', interval),
    // Nomad: fractions of a second are lost, and 0 means the default of one second.
    pprofSeconds: Math.floor(durationOf('pprof-duration', pprofDuration) / 1_000),
    pprofIntervalMs: durationOf('pprof-interval', pprofInterval),
    log: {
      log_level: flags['log-level'] ?? 'TRACE',
      log_include_location: `${flags['log-include-location'] !== false}`,
    },
    ...logExportOf(flags['log-file-export'] === true, flags['log-lookback']),
    eventIndex: flags['event-index'] ?? 0,
    eventTopics: listOf(flags['event-topic'] ?? '').map((topic) => (topic.includes(':') ? topic : `${topic}:*`)),
    shown: [
      ['Interval', interval],
      ['Duration', duration],
      ['pprof Interval', pprofInterval],
      ['pprof Duration', pprofDuration],
    ],
  };
}

function logExportOf(isFile: boolean, lookback: string | undefined): Pick<Plan, 'logExport'> {
  if (!isFile && lookback === undefined) return {};
  if (isFile && lookback !== undefined)
    throw new UsageError('-log-file-export and -log-lookback are mutually exclusive');
  if (lookback === undefined) return { logExport: { logs_since: '0s', on_disk: 'true' } };
  durationOf('log-lookback', lookback);
  return { logExport: { logs_since: lookback, on_disk: 'false', service_name: 'nomad' } };
}

/** Milliseconds. @throws UsageError */
function durationOf(flag: string, text: string): number {
  let ms: number;
  try {
    ms = Number(parseGoDuration(text)) / 1e6;
  } catch (error) {
    throw new UsageError(`Error parsing -${flag}: ${text}: ${errorMessage(error)}`, { cause: error });
  }
  if (ms <= 0) throw new UsageError(`-${flag} must be positive, got ${text}`);
  return ms;
}

const listOf = (text: string): readonly string[] =>
  text
    .split(',')
    .map((item) => item.trim())
    .filter((item) => item !== '');

function summary(
  { servers, serverCount, nodes, nodeCount, isNodeLimitReached }: DebugTargets,
  { shown }: Plan,
): string {
  const names = (targets: readonly DebugTarget[]): string => targets.map(({ id }) => id).join(' ');
  const line = (name: string, value: string): string => `${name.padStart(17)}: ${value}\n`;
  return [
    line('Servers', `(${servers.length}/${serverCount}) [${names(servers)}]`),
    line('Clients', `(${nodes.length}/${nodeCount}) [${names(nodes)}]`),
    ...(isNodeLimitReached ? [`${' '.repeat(19)}Max node count reached (${nodes.length})\n`] : []),
    ...shown.map(([name, value]) => line(name, value)),
    '\n',
  ].join('');
}

/** Follows logs and events in the background, and captures profiles and state at their intervals, starting now. */
async function capture(
  session: DebugSession,
  targets: DebugTargets,
  all: readonly DebugTarget[],
  { log, logExport, intervalMs, pprofIntervalMs, pprofSeconds, eventIndex, eventTopics }: Plan,
): Promise<void> {
  await Promise.all([
    ...all.map((target) => captureLog(session, target, log)),
    ...(logExport === undefined ? [] : all.map((target) => exportLog(session, target, logExport))),
    captureEvents(session, eventIndex, eventTopics),
    captureCluster(session, targets),
    (async () => {
      for (const target of all) await captureHost(session, target);
    })(),
    session.repeat(pprofIntervalMs, async (round) => {
      for (const target of all) {
        if (round !== '0000' && session.signal.aborted) return;
        await captureProfiles(session, target, { round, seconds: pprofSeconds });
        session.progress(`Captured profiles ${round} of ${target.id}`);
      }
    }),
    session.repeat(intervalMs, async (round) => {
      session.progress(`Capture interval ${round}`);
      await captureState(session, round);
    }),
  ]);
}

function printFailures({ failures }: DebugBundle, writeOut: (text: string) => void, isVerbose: boolean): void {
  if (failures.length === 0) return;
  writeOut(`\nFailed captures (${failures.length}) are listed in index.json\n`);
  if (isVerbose) for (const { what, error } of failures) writeOut(`    ${what}: ${error}\n`);
}

/** The current time in UTC, in Nomad's format: `2020-12-08-034455Z`. */
function stamp(): string {
  const [date = '', time = ''] = new Date().toISOString().split('T');
  return `${date}-${time.slice(0, 8).replaceAll(':', '')}Z`;
}

/** Creates the output directory. @throws the file system's error, for example if the directory already exists */
async function createOutputDirectory(output: string | undefined, name: string): Promise<string> {
  if (output === undefined) return mkdtemp(join(tmpdir(), `${name}-`));
  await mkdir(output, { recursive: true });
  const directory = join(output, name);
  await mkdir(directory, { mode: 0o700 });
  return directory;
}
