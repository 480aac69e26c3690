import { versionText } from '@steppe/agent-core/internal';
import {
  buildProject,
  exportApp,
  parseValuesFile,
  planAppChange,
  readAppState,
  warnAboutOtherPolicies,
  type Report,
} from '@steppe/apps/internal';
import type { FlagTable } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { resolve } from 'node:path';
import { readPackage } from '#workstation';
import { connectToApp } from '../app/find-app.js';
import { CHANGE_FLAGS, runPlan } from '../app/run-plan.js';
import type { CliIo } from '../shared/cli-io.js';
import { defineCommand, UsageError } from '../shared/command.js';
import { readText } from '../shared/read-input.js';
import { printBuild } from './print-build.js';
import { SETTING_FLAGS, settingsOfFlags } from './setting-flags.js';

const FLAGS = {
  ...CHANGE_FLAGS,
  ...SETTING_FLAGS,
  'env-file': { kind: 'string', value: 'file', usage: 'file of NAME=value lines to store for the environment, or -' },
  'replace-values': { kind: 'bool', usage: 'remove the stored values that -env-file lacks' },
  'allow-older': { kind: 'bool', usage: 'deploy a commit that is older than that of the app' },
  'skip-build': { kind: 'bool', usage: 'do not run build scripts' },
  'new-volumes': { kind: 'bool', usage: 'start on empty volumes in place of those that the app has lost' },
  force: { kind: 'bool', usage: 'replace a job that this command did not create, or not for this -target' },
  output: { kind: 'bool', usage: 'copy the files to .steppe-release, and print the jobs instead of running them' },
} as const satisfies FlagTable;

export const deploy = defineCommand({
  flags: FLAGS,
  takes: '[<directory>]',
  help: 'Builds the Node.js project in a directory, by default the current one, uploads it with its production dependencies, and runs it as a service that listens on PORT. Flags override the settings under "steppe" in package.json. Settings and the stored environment carry over to later deployments. Exit code 1 if the deployment has failed.',
  run: async ({ flags, args: [directory = '.'], io }) => {
    const { output = false, force = false, verbose = false, 'env-file': file } = flags;
    const idle = (['detach', 'verbose', 'force', 'dry-run', 'new-volumes', 'allow-older'] as const).find(
      (flag) => flags[flag] === true,
    );
    if (output && idle !== undefined) throw new UsageError(`-${idle} cannot be used with -output`);
    const project = readPackage(resolve(directory));
    const { client, report, choice } = connectToApp(flags, io, project, settingsOfFlags(flags));
    const request = {
      ...choice,
      project,
      values: file === undefined ? undefined : await readEnvFile(file, io, report),
      valuesFile: file === '-' ? undefined : file,
      replacesValues: flags['replace-values'],
      allowsOlder: flags['allow-older'],
      environment: io.environment,
      skipsBuild: flags['skip-build'],
      force,
      cacheKey: versionText(),
    };
    if (output) {
      io.writeOut((await printBuild(io, true, (print) => exportApp({ client, report: print }, request))).join('\n'));
      return 0;
    }
    const app = await readAppState(client, choice);
    await warnAboutOtherPolicies({ client, report }, app);
    const build = await printBuild(io, verbose, (print) => buildProject({ client, report: print }, app, request));
    return runPlan(client, planAppChange(app, { kind: 'code', build, newVolumes: flags['new-volumes'] }), {
      flags,
      io,
    });
  },
});

async function readEnvFile(path: string, io: CliIo, report: Report): Promise<ReadonlyMap<string, string>> {
  const text = await readText(path, io);
  return withErrorPrefix(`Error reading ${path}: `, () => Promise.resolve(parseValuesFile(text, report)));
}
