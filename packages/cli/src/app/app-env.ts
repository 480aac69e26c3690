import { describeAbsence, listValues, parseDotenv, planAppChange } from '@steppe/apps/internal';
import { withErrorPrefix } from '@steppe/values/internal';
import { formatKeyValues } from '../format/columns.js';
import type { CliIo } from '../shared/cli-io.js';
import { defineCommand, UsageError } from '../shared/command.js';
import { readText } from '../shared/read-input.js';
import { tryQuery } from '../shared/try-query.js';
import { warnTo } from './event-printer.js';
import { COMMON_FLAGS, openApp } from './find-app.js';
import { CHANGE_FLAGS, changeApp, runPlan } from './run-plan.js';

export const appEnvList = defineCommand({
  flags: { ...COMMON_FLAGS, reveal: { kind: 'bool', usage: 'show the values' } },
  takes: '',
  help: 'Lists the stored values of an app. Any of them can be a secret, so it shows only those that the build makes public, and NODE_ENV.',
  run: async ({ flags, io }) => {
    const { app } = await openApp(flags, io);
    const rows = listValues(app, flags.reveal === true).map(([name, value = '(hidden)']) => [name, value] as const);
    io.writeOut(rows.length === 0 ? 'The app has no stored values.\n' : `${formatKeyValues(rows)}\n`);
    return 0;
  },
});

export const appEnvSet = defineCommand({
  flags: CHANGE_FLAGS,
  takes: '<name=value, or ->...',
  help: 'Stores values, and rolls them out with the running release, or keeps them for the first deployment. The other values stay. With -, it reads lines in the format of -env-file from standard input, which keeps secrets out of the history of the shell.',
  run: async ({ flags, args, io }) => {
    if (args.length === 0) throw new UsageError('This command takes at least one argument: <name=value, or ->');
    const values = new Map<string, string>();
    for (const [at, arg] of args.entries()) {
      const [start, name] = /^([A-Za-z_][\w.-]*)=/.exec(arg) ?? [];
      if (arg === '-') for (const pair of await readLines(io)) values.set(...pair);
      // The argument may be a secret.
      else if (start === undefined || name === undefined)
        throw new UsageError(
          `argument ${at + 1} is not NAME=value, with a name that starts with a letter or an underscore`,
        );
      else values.set(name, arg.slice(start.length));
    }
    const { client, app } = await openApp(flags, io);
    const plan = planAppChange(app, { kind: 'values', set: Object.fromEntries(values) });
    if (app.job === undefined)
      warnTo(io)(
        describeAbsence(app, (await tryQuery((signal) => client.get('/v1/steppe/apps', {}, { signal }))) ?? []),
      );
    return runPlan(client, plan, { flags, io });
  },
});

export const appEnvUnset = defineCommand({
  flags: CHANGE_FLAGS,
  takes: '<name>...',
  help: 'Removes values from an app, and rolls that out with the running release. Earlier versions keep them.',
  run: async ({ flags, args, io }) => {
    if (args.length === 0) throw new UsageError('This command takes at least one argument: <name>');
    return changeApp({ kind: 'values', unset: args }, { flags, io });
  },
});

async function readLines(io: CliIo): Promise<ReadonlyMap<string, string>> {
  const text = await readText('-', io);
  return withErrorPrefix('Error reading standard input: ', () => Promise.resolve(parseDotenv(text)));
}
