import type { Job } from '@steppe/domain';
import { uploadDigestsOf } from '@steppe/domain/internal';
import { readJob } from '@steppe/region';
import { domainsOf, jobVersions, readContent, servingRelease } from '@steppe/region/internal';
import type { StateReader } from '@steppe/state';
import { APPS, jobKey, uploadKey, UPLOADS, type AppRecord, type StoredRelease } from '@steppe/state/internal';

const MAX_BRIEF_PROBLEM = 200;

/** @param options - a stub has only the newest release, without its `Spec`. A brief one also lacks all long lists. */
export function encodeApp(reader: StateReader, app: AppRecord, { isStub = false, isBrief = false } = {}): object {
  const row = reader.get(APPS, jobKey(app));
  const job = app.releases.length === 0 ? undefined : readJob(reader, app);
  const versions = isBrief ? [] : jobVersions(reader, app);
  const serving = servingRelease(app.releases);
  const hasUploads = ({ namespace, taskGroups }: Job): boolean =>
    uploadDigestsOf(taskGroups).every((digest) => reader.get(UPLOADS, uploadKey({ namespace, digest })) !== undefined);
  const encodeRelease = (release: StoredRelease): object => {
    const { spec, cronJobs } = readContent(reader, app, release);
    const first = versions.find(({ version }) => version === release.version);
    return {
      Author: release.author,
      Automatic: release.isAutomatic,
      Builder: release.builder || undefined,
      ChangesValues: release.changesValues,
      Commit: release.commit,
      Description: release.description,
      Kind: release.kind,
      Origin: release.origin,
      Outcome: release.outcome,
      Revertible: first !== undefined && [first, ...cronJobs].every(hasUploads),
      Spec: isStub || spec === '' ? null : (JSON.parse(spec) as unknown),
      Time: Math.round(release.timeMs * 1_000) * 1_000,
      Version: release.version,
    };
  };
  return {
    CreateIndex: row?.createIndex ?? 0,
    CronTasks: app.cronTasks
      .filter(({ name, state }) => state !== 'removed' || serving?.cronNames.includes(name) === true)
      .map(({ name, state, problem, release }) => ({
        Name: name,
        Paused: state === 'paused',
        Problem: isBrief ? problem.slice(0, MAX_BRIEF_PROBLEM) : problem,
        Release: release < 0 ? null : release,
      })),
    Domains: isBrief ? [] : domainsOf(job),
    InitialValues: isBrief ? {} : app.initialValues,
    KeepStopped: app.keepStopped,
    LeastRules: app.leastRules,
    ModifyIndex: row?.modifyIndex ?? 0,
    Name: app.id,
    Namespace: app.namespace,
    Releases: app.releases.slice(0, isStub ? 1 : undefined).map(encodeRelease),
    Serving: serving?.version ?? null,
    Stopped: job?.stop === true,
    SucceededSteps: isBrief ? [] : app.succeededSteps,
    Volumes: (isBrief ? [] : app.volumes).map(({ id, name, nodeId, source }) => ({
      ID: id,
      Name: name,
      NodeID: nodeId,
      Source: source,
    })),
  };
}
