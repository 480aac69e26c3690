import { resolve } from 'node:path';
import { MONITOR_FLAGS, reportEvaluation } from '../eval/report-evaluation.js';
import { requireFreeDomains } from '../ingress/domain-check.js';
import { printWarnings } from '../job/job-warnings.js';
import type { CliIo } from '../shared/cli-io.js';
import { CLIENT_FLAGS, defineCommand, UsageError } from '../shared/command.js';
import { relativeName, type FileTree } from '../upload/file-tree.js';
import { forgetDigests, hashUnchangedTree } from '../upload/known-digests.js';
import { sendUploads } from '../upload/send-uploads.js';
import { hashTree, uploadSource } from '../upload/upload.js';
import { APP_FLAGS, identifyApp } from './app-identity.js';
import { needsHelper, previousAssets, serviceJobOf, type AppPlan } from './app-jobs.js';
import { APP_DIRECTORY, HELPER_DIRECTORY, type Artifact } from './app-runtime.js';
import { ensureVolumes, requirementsOf, volumeText } from './app-volumes.js';
import { cronJob, releaseJob, type BatchJob, type ShippedHelper } from './batch-jobs.js';
import { syncCronTasks } from './cron-tasks.js';
import { META, variablePath } from './deployed-job.js';
import { listHelper } from './helper-files.js';
import { jobText, type ServiceJob } from './job-text.js';
import { withAssetsPart } from './package-app.js';
import { readPackage } from './packages.js';
import { prepareApp, PROJECT_FLAGS } from './prepare.js';
import { warnTo } from './release-notices.js';
import { runReleaseStep } from './release-step.js';
import { stageRelease } from './release.js';
import { planJob, registerJob, requireRoom } from './register-job.js';
import { followRollout } from './rollout.js';
import { copyItems } from './stored-env.js';

export const deploy = defineCommand({
  flags: { ...CLIENT_FLAGS, ...MONITOR_FLAGS, ...APP_FLAGS, ...PROJECT_FLAGS },
  takes: '[<directory>]',
  help: 'Builds the Node.js project in a directory, by default the current one, uploads it with its production dependencies, and runs it as a service that listens on PORT. Flags override the settings under "steppe" in package.json. Settings and the stored environment carry over to later deployments. Exit code 1 if the deployment has failed.',
  run: async ({ flags, args: [directory = '.'], io }) => {
    const idle = (['detach', 'verbose', 'force'] as const).find((flag) => flags[flag] === true);
    if (flags.output === true && idle !== undefined) throw new UsageError(`-${idle} cannot be used with -output`);
    const project = readPackage(resolve(directory));
    const app = identifyApp(project, flags, io);
    const { client, name } = app;
    const plan = await prepareApp(project, { ...app, flags, io });
    const { commands, packaged, current } = plan;
    if (flags.output === true) {
      const { service, batch } = printJobs(plan, io);
      const paths = [...variablesOf(service), ...batch.map(({ variable }) => variable)];
      await copyItems(client, name, plan.storedKeys, paths);
      return 0;
    }

    await requireFreeDomains(client, { ...plan, namespace: plan.scope['namespace'] ?? 'default' }, warnTo(io));
    const parts = withAssetsPart(packaged.release.parts, packaged.assets);
    const uploads = await Promise.all(
      [...parts].map(([part, tree]) =>
        part === 'dependencies' ? hashUnchangedTree(part, tree, io.environment) : hashTree(part, tree),
      ),
    );
    const sources = uploads.map(uploadSource);
    const previous = previousAssets(current, parts.has('assets') ? sources.at(-1) : undefined);
    const files = needsHelper(plan, previous) || hasBatchJobs(plan) ? listHelper() : undefined;
    const upload = files === undefined ? undefined : await hashTree('helper', files);
    const helper = { source: upload === undefined ? '' : uploadSource(upload), module: files?.module ?? '' };
    const { service, batch } = jobsOf(plan, { sources, previous, helper });
    const text = jobText({ ...service, meta: { [META.owner]: 'true', ...service.meta } });
    // The servers may refuse one, which should happen before anything has changed.
    for (const job of batch) await planJob(client, job.text);
    await ensureVolumes(client, service.runtime, io);
    await requireRoom(client, text);
    await sendUploads(client, [...uploads, ...(upload === undefined ? [] : [upload])], io).catch(
      async (error: unknown) => {
        await forgetDigests(io.environment);
        throw error;
      },
    );
    const index = current?.JobModifyIndex ?? 0;
    if (commands.release.length > 0) {
      const step = { runtime: service.runtime, helper, line: commands.release.join(' && '), index };
      if (!(await runReleaseStep(client, step, io))) return 1;
    }
    await copyItems(client, name, plan.storedKeys, variablesOf(service));
    const written = await registerJob(client, text, index);
    printWarnings(written, io);
    if (flags.detach !== true) return followRollout(client, name, written, { flags, io });
    await syncCronTasks(client, name, io);
    if (Object.keys(commands.cron).length > 0)
      warnTo(io)(
        'the cron tasks have the new release already, and keep it if its rollout is reverted; `steppe app status` shows that',
      );
    return reportEvaluation(client, written, { flags, io, success: 'Job registration successful' });
  },
});

const hasBatchJobs = ({ commands }: AppPlan): boolean =>
  commands.release.length + Object.keys(commands.cron).length > 0;

const variablesOf = ({ runtime, processes }: ServiceJob): readonly string[] =>
  processes.map(({ name }) => variablePath(runtime.name, name));

interface Sources {
  readonly sources: readonly string[];
  readonly previous: readonly Artifact[];
  readonly helper: ShippedHelper;
}

interface Jobs {
  readonly service: ServiceJob;
  readonly batch: readonly BatchJob[];
}

function jobsOf(plan: AppPlan, { sources, previous, helper }: Sources): Jobs {
  const artifacts = [
    ...sources.map((source) => ({ source, destination: APP_DIRECTORY })),
    ...previous,
    ...(needsHelper(plan, previous) ? [{ source: helper.source, destination: HELPER_DIRECTORY }] : []),
  ];
  const service = serviceJobOf(plan, artifacts, helper.module);
  const { release, cron } = plan.commands;
  const batch = [
    ...(release.length === 0 ? [] : [releaseJob(service.runtime, helper, release.join(' && '))]),
    ...Object.entries(cron).map(([name, task]) => cronJob(service.runtime, helper, name, task)),
  ];
  return { service, batch };
}

function printJobs(plan: AppPlan, io: CliIo): Jobs {
  const { parts } = plan.packaged.release;
  const files = needsHelper(plan, []) || hasBatchJobs(plan) ? listHelper() : undefined;
  const staged = stageRelease(
    files === undefined ? parts : new Map<string, FileTree>([...parts, ['helper', files]]),
    plan.project.directory,
    plan.isLegacy,
  );
  const sourceOf = (part: string): string => `./${relativeName('.', staged.get(part) ?? '')}`;
  const helper = { source: sourceOf('helper'), module: files?.module ?? '' };
  const jobs = jobsOf(plan, { sources: [...parts.keys()].map(sourceOf), previous: [], helper });
  const { runtime } = jobs.service;
  const others = [
    ...runtime.volumes.map(
      ({ source }) => `# A file for \`steppe volume create\`\n${volumeText(source, requirementsOf(runtime))}`,
    ),
    ...jobs.batch.map(({ text }) => `# Another job file\n${text}`),
  ];
  const advice = others.length === 0 ? 'Save the job' : 'Save each job and volume as a file';
  io.writeError(
    `Copied the files to ${[...staged.keys()].map(sourceOf).join(' and ')}. ${advice} in the current directory.\n`,
  );
  io.writeOut([jobText(jobs.service), ...others].join('\n'));
  return jobs;
}
