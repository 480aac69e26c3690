import type { ApiClient } from '@steppe/api';
import type { CliIo } from '../shared/cli-io.js';
import { CRON_PREFIX, cronTasksOf, listParts } from './app-parts.js';
import { cronJob } from './batch-jobs.js';
import { partId, unlessMissing } from './deployed-job.js';
import { sendHelper } from './helper-files.js';
import { registerPart } from './register-job.js';
import { runtimeOf } from './registered-runtime.js';
import { warnTo } from './release-notices.js';
import { copyItems } from './stored-env.js';

/**
 * Gives an app the cron tasks of its service's current version, with that version's code and values. It starts over if the service
 * changes meanwhile, so the last of several commands leaves all jobs on one release.
 */
export async function syncCronTasks(client: ApiClient, app: string, io: CliIo): Promise<void> {
  for (let index: number | undefined; ; ) {
    const job = await unlessMissing(client.get('/v1/job/{id}', { id: app }));
    if (job === undefined || job.JobModifyIndex === index) return;
    index = job.JobModifyIndex;
    const tasks = Object.entries(cronTasksOf(job));
    if (tasks.length > 0) {
      const runtime = runtimeOf(job, warnTo(io));
      const helper = await sendHelper(client, io);
      const jobs = tasks.map(([name, task]) => cronJob(runtime, helper, name, task));
      await copyItems(
        client,
        app,
        runtime.storedKeys,
        jobs.map(({ variable }) => variable),
      );
      for (const each of jobs) await registerPart(client, app, each);
    }
    const wanted = new Set(tasks.map(([name]) => partId(app, `${CRON_PREFIX}${name}`)));
    for (const { ID: id, ParentID, Stop } of await listParts(client, app)) {
      if (ParentID !== '' || Stop || !id.startsWith(partId(app, CRON_PREFIX)) || wanted.has(id)) continue;
      await client.delete('/v1/job/{id}', { id });
      io.writeError(`Stopped the cron task ${id}, which this version does not have\n`);
    }
  }
}
