import type { AllocationListStub } from '@steppe/api';
import {
  AllocationReleases,
  CRON_PREFIX,
  hasEnded,
  listAppAllocations,
  noSuchApp,
  processOf,
  runningProcesses,
  watchAppAllocations,
  type AppState,
} from '@steppe/apps/internal';
import { startPosition } from '../alloc/frame-copy.js';
import { formerAllocs, logSources } from '../job/logs/log-sources.js';
import { LOG_FLAGS, logTypes, showLogs, type Sources } from '../job/logs/show-logs.js';
import { defineCommand } from '../shared/command.js';
import { chooseApp, COMMON_FLAGS, readChosenApp } from './find-app.js';

type Allocs = readonly AllocationListStub[];

export const appLogs = defineCommand({
  flags: {
    ...COMMON_FLAGS,
    ...LOG_FLAGS,
    all: { kind: 'bool', usage: 'include replaced instances and earlier runs' },
    process: { kind: 'string', usage: 'show only this process, this cron task, or "release" for the pre-deploy step' },
  },
  takes: '',
  help: 'Shows the output of the processes, cron runs and pre-deploy step of an app. Each line names its process, its release, or v? if that is unknown, and its allocation. -tail, -n and -c apply to each log.',
  run: async ({ flags, io }) => {
    const start = startPosition(flags);
    const identity = chooseApp(flags, io);
    const { client, name } = identity;
    const app = await readChosenApp(identity, io);
    // The output of `app run` goes to its caller.
    const withLogs = (all: Allocs): Allocs => all.filter(({ JobID }) => !JobID.startsWith(`${name}/run/`));
    const allocs = withLogs(await listAppAllocations(client, name));
    if (app.job === undefined && app.record.ModifyIndex === 0 && allocs.length === 0) throw noSuchApp(app);
    const process = flags.process === undefined ? undefined : findProcess(app, allocs, flags.process);
    const chosen = (all: Allocs): Allocs =>
      withLogs(all).filter((each) => process === undefined || process === processOf(each));
    const hidden = outdated(name, flags.all === true ? [] : chosen(allocs));
    const releases = new AllocationReleases(client, name);
    const select = async (all: Allocs): Promise<Sources> => {
      const shown = chosen(all).filter(({ ID }) => !hidden.has(ID));
      await releases.update(shown);
      return logSources(shown, {
        task: undefined,
        types: logTypes(flags),
        nameOf: (alloc) => `${processOf(alloc)} v${releases.of(alloc.ID) ?? '?'} ${alloc.ID.slice(0, 8)}`,
      });
    };
    return showLogs(
      client,
      { flags, io },
      {
        start,
        initial: await select(allocs),
        ifEmpty: `No current allocation of ${process ?? `the app "${name}"`} has started`,
        async *watch(options) {
          for await (const latest of watchAppAllocations(client, name, options)) yield await select(latest);
        },
      },
    );
  },
});

function findProcess({ spec }: AppState, allocs: Allocs, wanted: string): string {
  const names = new Set([
    ...(spec === undefined ? [] : runningProcesses(spec).map(({ name }) => name)),
    ...Object.keys(spec?.cron ?? {}).map((name) => `${CRON_PREFIX}${name}`),
    ...allocs.map(processOf),
    'release',
  ]);
  const found = [wanted, `${CRON_PREFIX}${wanted}`].find((name) => names.has(name));
  if (found === undefined) throw new Error(`The app has no process "${wanted}"; choose from ${[...names].join(', ')}`);
  return found;
}

/** The IDs of replaced instances, and of the ended runs of each task but the last. */
function outdated(app: string, allocs: Allocs): ReadonlySet<string> {
  const runs = allocs
    .filter((each) => each.JobID !== app && hasEnded(each))
    .toSorted((a, b) => a.CreateIndex - b.CreateIndex);
  const last = new Map(runs.map((run) => [processOf(run), run]));
  return new Set([
    ...formerAllocs(allocs.filter(({ JobID }) => JobID === app)),
    ...runs.filter((run) => last.get(processOf(run)) !== run).map(({ ID }) => ID),
  ]);
}
