import { versionText } from '@steppe/agent';
import { ConnectionFailed } from '@steppe/api';
import {
  absentApp,
  buildProject,
  checkSettings,
  COMMAND_TERMS,
  currentKeys,
  exportRelease,
  findRules,
  parseDotenv,
  planAppChange,
  PORT_IGNORED,
  readAppState,
  requireTarget,
  variablePath,
  type BuildRequest,
  type Values,
} from '@steppe/apps/internal';
import type { FlagTable } from '@steppe/values';
import { oneLine, withErrorPrefix } from '@steppe/values/internal';
import { resolve } from 'node:path';
import { readPackage } from '#workstation';
import { warnAboutOtherPolicies } from '../app/app-policy.js';
import { warnTo } from '../app/event-printer.js';
import { CHANGE_FLAGS, runPlan } from '../app/run-plan.js';
import type { CliIo } from '../shared/cli-io.js';
import { defineCommand, UsageError } from '../shared/command.js';
import { readText } from '../shared/read-input.js';
import { checkOwnData, identifyApp } from './app-identity.js';
import { printBuild } from './print-build.js';
import { SETTING_FLAGS, withFlags } from './setting-flags.js';

const FLAGS = {
  ...CHANGE_FLAGS,
  ...SETTING_FLAGS,
  'env-file': { kind: 'string', value: 'file', usage: 'file of NAME=value lines to store for the environment, or -' },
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
    const idle = (['detach', 'verbose', 'force', 'dry-run', 'new-volumes'] as const).find(
      (flag) => flags[flag] === true,
    );
    if (output && idle !== undefined) throw new UsageError(`-${idle} cannot be used with -output`);
    const project = readPackage(resolve(directory));
    const identity = identifyApp(project, flags, io);
    const { client, name, scope } = identity;
    const settings = withFlags(identity.settings, flags);
    checkSettings(settings);
    const values = file === undefined ? undefined : await readEnvFile(file, io);
    const known = await readAppState(client, name).catch((error: unknown) => {
      if (!(error instanceof ConnectionFailed) || !output || file !== undefined) throw error;
      warnTo(io)('no agent answers, so the job lacks the settings of earlier deployments');
      return undefined;
    });
    const app = known ?? absentApp(client.namespace, name);
    if (app.spec !== undefined && !force) requireTarget(identity, app.spec, COMMAND_TERMS);
    if (app.job === undefined && !output)
      await warnAboutOtherPolicies(client, { app: name, namespace: app.namespace }, io);
    const request: BuildRequest = {
      settings,
      scope,
      values,
      valuesFile: file === '-' ? undefined : file,
      target: identity.claimedTarget,
      environment: io.environment,
      skipsBuild: flags['skip-build'] === true,
      terms: COMMAND_TERMS,
      replacesJob: force,
      isStaged: output,
      isOffline: known === undefined,
      cacheKey: versionText(),
    };
    checkOwnData(identity, findRules(app, project, request).isLegacy, io);
    const build = await printBuild(io, verbose || output, (report) =>
      buildProject({ client, report }, app, project, request),
    );
    // A job file of the user's has volumes of the user's.
    const plan = planAppChange(app, { kind: 'code', build, newVolumes: output || flags['new-volumes'] });
    if (!output) return runPlan(client, plan, { flags, io });

    plan.warnings.forEach(warnTo(io));
    const files = await exportRelease(client, plan);
    const names = oneLine([...(values?.keys() ?? Object.keys(currentKeys(app)))].join(', '));
    if (names !== '')
      io.writeError(`${values === undefined ? 'Keeping' : 'Stored'} ${names} in the variable ${variablePath(name)}\n`);
    const advice = files.length === 1 ? 'Save the job' : 'Save each job and volume as a file';
    io.writeError(
      `Copied the files to ${[...build.sources, build.nodeSource, build.helper.source].filter(Boolean).join(' and ')}. ${advice} in the current directory.\n`,
    );
    io.writeOut(files.join('\n'));
    return 0;
  },
});

async function readEnvFile(path: string, io: CliIo): Promise<Values> {
  const text = await readText(path, io);
  const values = await withErrorPrefix(`Error reading ${path}: `, () => Promise.resolve(parseDotenv(text)));
  if (values.delete('PORT')) warnTo(io)(PORT_IGNORED);
  return values;
}
