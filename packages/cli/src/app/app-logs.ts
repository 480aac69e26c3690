import type { AllocationListStub } from '@steppe/api';
import { AllocationReleases, processOf, selectLogs } from '@steppe/apps/internal';
import { startPosition } from '../alloc/tail.js';
import { formerAllocs, logSources } from '../job/logs/log-sources.js';
import { LOG_FLAGS, logTypes, showLogs, type Sources } from '../job/logs/show-logs.js';
import { defineCommand, UsageError } from '../shared/command.js';
import { COMMON_FLAGS, openApp } from './find-app.js';
import { showRequests } from './show-requests.js';

const ONLY_FOR_OUTPUT = ['all', 'c', 'process', 'stderr', 'stdout'] as const;

export const appLogs = defineCommand({
  flags: {
    ...COMMON_FLAGS,
    ...LOG_FLAGS,
    all: { kind: 'bool', usage: 'include replaced instances and earlier runs' },
    process: { kind: 'string', usage: 'show only this process, this cron task, or "release" for the pre-deploy step' },
    requests: {
      kind: 'bool',
      usage: 'show the last requests that the ingress has passed to the app, instead of its output',
    },
  },
  takes: '',
  help: 'Shows the output of the processes, cron runs and pre-deploy step of an app. Each line names its process, its release, or v? if that is unknown, and its allocation. -tail, -n and -c apply to each log.',
  run: async ({ flags, io }) => {
    const start = startPosition(flags);
    const misplaced = ONLY_FOR_OUTPUT.find((name) => flags[name] !== undefined);
    if (flags.requests === true && misplaced !== undefined)
      throw new UsageError(`-${misplaced} cannot be used with -requests`);
    const { client, app } = await openApp(flags, io);
    if (flags.requests === true)
      return showRequests(client, { app, lines: start.lines, follows: flags.f === true }, io);
    const { process, allocs, earlierRuns, watch } = await selectLogs(client, app, flags.process);
    const replaced = formerAllocs(allocs.filter(({ JobID }) => JobID === app.name));
    const hidden = new Set(flags.all === true ? [] : [...replaced, ...earlierRuns]);
    const releases = new AllocationReleases(client, app);
    const select = async (all: readonly AllocationListStub[]): Promise<Sources> => {
      const shown = all.filter(({ ID }) => !hidden.has(ID));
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
        ifEmpty: `No current allocation of ${process ?? `the app "${app.name}"`} has started`,
        async *watch(options) {
          for await (const latest of watch(options)) yield await select(latest);
        },
      },
    );
  },
});
