import { countWarnings, planAppChange } from '@steppe/apps/internal';
import { goQuote } from '@steppe/values';
import { defineCommand, UsageError } from '../shared/command.js';
import { warnTo } from './event-printer.js';
import { findApp } from './find-app.js';
import { CHANGE_FLAGS, changeApp, runPlan } from './run-plan.js';

export const appRevert = defineCommand({
  flags: {
    ...CHANGE_FLAGS,
    'keep-values': { kind: 'bool', usage: 'return only to the code, and keep the present values and counts' },
    yes: { kind: 'bool', usage: 'bring back the values of that release too, without asking' },
  },
  takes: '[<version or tag>]',
  help: 'Returns the processes and cron tasks of an app to the code and values of an earlier release: by default the last one that was deployed and not taken back, with the present counts. Repeating it only finishes that revert. A named version brings its own counts. If values would change, it asks in a terminal, and otherwise needs -keep-values or -yes. It runs no pre-deploy step, and undoes no migration.',
  run: ({ flags, args: [to], io }) =>
    changeApp(
      { kind: 'revert', to, keepValues: flags['keep-values'] ?? (flags.yes === true ? false : undefined) },
      { flags, io },
    ),
});

export const appScale = defineCommand({
  flags: CHANGE_FLAGS,
  takes: '<[process=]count>...',
  help: 'Changes the number of instances of processes, by default of web. It makes no release.',
  run: async ({ flags, args, io }) => {
    if (args.length === 0) throw new UsageError('This command takes at least one argument: <[process=]count>');
    // `NAME COUNT` is accepted too, because `job scale` takes them as two arguments.
    const pairs = args.length === 2 && /^[\w-]+ \d+$/.test(args.join(' ')) ? [args.join('=')] : args;
    const counts = new Map<string, number>();
    for (const pair of pairs) {
      const [, name = 'web', count] = /^(?:([\w-]+)=)?(\d{1,9})$/.exec(pair) ?? [];
      if (count === undefined) throw new UsageError(`${goQuote(pair)} is neither a count nor PROCESS=COUNT`);
      if (counts.has(name)) throw new UsageError(`The count of ${name} is given twice`);
      counts.set(name, Number(count));
    }
    const { client, app, choice } = await findApp(flags, io);
    const change = { kind: 'scale', counts: Object.fromEntries(counts) } as const;
    const plan = planAppChange(app, change);
    countWarnings(choice, change.counts).forEach(warnTo(io));
    return runPlan(client, plan, { flags, io });
  },
});

const commandOf = (kind: 'restart' | 'start' | 'stop', help: string): typeof appScale =>
  defineCommand({ flags: CHANGE_FLAGS, takes: '', help, run: ({ flags, io }) => changeApp({ kind }, { flags, io }) });

export const appRestart = commandOf(
  'restart',
  'Replaces all instances of an app as an update does, but with the same release. Running cron tasks go on.',
);

export const appStop = commandOf(
  'stop',
  'Stops the processes and cron tasks of an app. It keeps its releases, values and volumes, and stays stopped until `steppe app start`, also if it is deployed again.',
);

export const appStart = commandOf(
  'start',
  'Starts a stopped app with its newest release, and resumes all its cron tasks.',
);
