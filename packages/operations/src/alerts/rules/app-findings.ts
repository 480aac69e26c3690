// What the health of apps adds to doctor's findings. Each is about one job, so that a fault which both find is told once.
import type { App } from '@steppe/api';
import { judgeApp } from '@steppe/apps/internal';
import { shellWord } from '@steppe/command-line';
import { cronId } from '@steppe/domain/apps/internal';
import type { Finding } from '../../diagnosis/checks/check.js';
import { jobSubject } from '../../diagnosis/checks/job-checks.js';
import { knownParts } from '../safe-reason.js';

/** A release that was reverted stands until the next one, and must not hide a later fault of its job. */
export const RELEASE = 'release';

/** Without the health of jobs, `judgeApp` finds only what doctor does not. */
export function appFindings(app: App): readonly Finding[] {
  const { Name: name, Namespace: namespace } = app;
  const Releases = app.Releases.map((release) => ({ ...release, Description: knownParts(release.Description) }));
  const remedy = `\`steppe app status -namespace=${shellWord(namespace)} -name=${shellWord(name)}\` shows more.`;
  const find = (id: string, kind: string, CronTasks: App['CronTasks'] = []): readonly Finding[] =>
    judgeApp({ ...app, Releases, CronTasks }, new Map())
      .Problems.filter(({ Kind }) => Kind === kind)
      .map(({ Message: cause }) => ({
        severity: 'warning',
        subject: jobSubject({ namespace, id }),
        part: kind === RELEASE ? RELEASE : '',
        cause,
        remedy,
      }));
  return [
    ...(app.Stopped ? [] : find(name, RELEASE)),
    ...app.CronTasks.flatMap((task) =>
      find(cronId(name, task.Name), 'cron', [{ ...task, Problem: task.Problem && 'the servers refuse its job' }]),
    ),
  ];
}
