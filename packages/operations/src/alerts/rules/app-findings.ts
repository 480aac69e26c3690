// The problems of apps that the doctor does not find. Their subject is a job, so they merge with the doctor's findings.
import type { App } from '@steppe/api';
import { judgeApp } from '@steppe/apps/internal';
import { shellWord } from '@steppe/command-line';
import { cronId } from '@steppe/domain/apps/internal';
import type { Finding } from '../../diagnosis/checks/check.js';
import { namespacedSubject } from '../../diagnosis/subject.js';

/**
 * A failed release is an alert of its own, because it lasts until the next release and would mask other problems of
 * its job.
 */
export const RELEASE_PART = 'release';

/** Finds a failed release, and cron tasks that are paused or that the servers refuse. */
export function appFindings(record: App): readonly Finding[] {
  const app = withoutOutput(record);
  const releaseFindings = app.Stopped ? [] : findingsOf({ ...app, CronTasks: [] }, 'release', app.Name);
  const cronFindings = app.CronTasks.flatMap((task) =>
    findingsOf({ ...app, CronTasks: [task] }, 'cron', cronId(app.Name, task.Name)),
  );
  return [...releaseFindings, ...cronFindings];
}

/** Removes the texts of an app's record that may quote output. */
const withoutOutput = (app: App): App => ({
  ...app,
  Releases: app.Releases.map((release) => ({ ...release, Description: '' })),
  CronTasks: app.CronTasks.map((task) => ({ ...task, Problem: task.Problem && 'the servers refuse its job' })),
});

function findingsOf(app: App, kind: 'release' | 'cron', jobId: string): readonly Finding[] {
  const { Name, Namespace } = app;
  // The health of the app's jobs is left out, because the doctor reports it.
  const problems = judgeApp(app, new Map()).Problems.filter(({ Kind }) => Kind === kind);
  return problems.map(({ Message }) => ({
    kind,
    severity: 'warning',
    subject: namespacedSubject('job', Namespace, jobId),
    part: kind === 'release' ? RELEASE_PART : '',
    cause: Message,
    remedy: `\`steppe app status -namespace=${shellWord(Namespace)} -name=${shellWord(Name)}\` shows more.`,
  }));
}
