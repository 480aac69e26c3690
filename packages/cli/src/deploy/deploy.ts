import { resolve } from 'node:path';
import { MONITOR_FLAGS, reportEvaluation } from '../eval/report-evaluation.js';
import { printWarnings } from '../job/job-warnings.js';
import { CLIENT_FLAGS, connectionOf, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { relativeName } from '../upload/file-tree.js';
import { sendUploads } from '../upload/send-uploads.js';
import { hashTree, uploadSource } from '../upload/upload.js';
import { OWNER_KEY } from './deployed-job.js';
import { jobText } from './job-text.js';
import { readPackage } from './packages.js';
import { prepareService, PROJECT_FLAGS } from './prepare.js';
import { stageRelease } from './release.js';
import { registerService, reportOutcome, requireRoom } from './rollout.js';

export const deploy = defineCommand({
  flags: { ...CLIENT_FLAGS, ...MONITOR_FLAGS, ...PROJECT_FLAGS },
  takes: '[<directory>]',
  help: 'Builds the Node.js project in a directory, by default the current one, uploads it with its production dependencies, and runs it as a service that listens on PORT. Settings and the stored environment carry over to later deployments. Exit code 1 if the deployment has failed.',
  run: async ({ flags, args: [directory = '.'], io }) => {
    const idle = (['detach', 'verbose', 'force'] as const).find((flag) => flags[flag] === true);
    if (flags.output === true && idle !== undefined) throw new UsageError(`-${idle} cannot be used with -output`);
    const project = readPackage(resolve(directory));
    const client = createCommandClient({ flags, io });
    const { region, namespace } = connectionOf({ flags, io });
    if (namespace === '*') throw new UsageError('A service runs in one namespace: name it with -namespace');
    const scope = { ...(region !== '' && { region }), ...(namespace !== '' && { namespace }) };
    const { job: base, release, current } = await prepareService(project, { client, flags, io });
    if (flags.output === true) {
      const sources = stageRelease(release, project.directory).map((path) => `./${relativeName('.', path)}`);
      io.writeError(`Copied the files to ${sources.join(' and ')}. Save the job in the current directory.\n`);
      io.writeOut(jobText({ ...base, scope, sources }));
      return 0;
    }

    const uploads = await Promise.all([...release.parts].map(([name, tree]) => hashTree(name, tree)));
    const job = { ...base, scope, meta: { [OWNER_KEY]: 'true', ...base.meta }, sources: uploads.map(uploadSource) };
    await requireRoom(client, job);
    await sendUploads(client, uploads, io);
    const written = await registerService(client, job, current?.JobModifyIndex ?? 0);
    printWarnings(written, io);
    const monitor = { flags, io, success: 'Job registration successful', isDeploying: true };
    if (flags.detach === true) return reportEvaluation(client, written, monitor);
    const { Versions } = await client.get('/v1/job/{id}/versions', { id: job.name });
    const version = Versions?.find(({ JobModifyIndex }) => JobModifyIndex <= written.JobModifyIndex)?.Version ?? 0;
    const code = await reportEvaluation(client, written, monitor);
    return (await reportOutcome(client, { ...job, version }, io)) || code;
  },
});
