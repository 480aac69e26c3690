import { dirname } from 'node:path';
import { listingText, messagesTo, relativeName } from '#workstation';
import type { Report } from '../events.js';
import { TERMS, type Terms } from '../terms.js';
import { describeLocalData } from './local-data.js';
import type { ProjectBuild } from './project-build.js';

export const portIgnored = ({ setting }: Terms): string =>
  `the value for PORT is ignored, because the job sets it; ${setting('port')} chooses a static port`;

type Subject = Pick<ProjectBuild, 'app' | 'project' | 'packaged' | 'commands' | 'settings' | 'volumes'>;

/** Tells the user what the release runs and contains. */
export function describeRelease(subject: Subject, report: Report): void {
  const { project, packaged, commands, settings, volumes } = subject;
  const terms = TERMS[subject.app.caller];
  const { entry, workers, release } = packaged;
  const say = messagesTo(report, 'notice');
  const detail = messagesTo(report, 'detail');
  const warn = messagesTo(report, 'warning');
  const nameOf = (path: string): string => relativeName(project.directory, path);
  if (entry !== undefined)
    say(entry.isSite ? `Site: ${nameOf(dirname(entry.module))}` : `Entry point: ${nameOf(entry.module)}`);
  if (commands.release.length > 0) say(`Pre-deploy step: ${commands.release.join(' && ')}`);
  for (const { name, run } of workers) detail(`Process ${name}: ${run}`);
  for (const [name, { at, run }] of Object.entries(commands.cron)) detail(`Cron task ${name}, at ${at}: ${run}`);
  for (const warning of [entry, ...workers.map(({ command }) => command)].flatMap((each) => each?.warnings ?? []))
    warn(warning);
  for (const [part, listing] of release.parts) (part === 'app' ? say : detail)(listingText(part, listing).trimEnd());

  for (const text of describeLocalData(release.localData, project.directory)) warn(`the release ${text}`);
  const hasDatabase = release.localData.some(({ kind }) => kind === 'database');
  if ((subject.app.job === undefined || hasDatabase) && volumes.mounts.length === 0 && entry?.isSite !== true)
    say(
      'Files that the app writes do not outlast a release. To keep a directory, add it to "volumes" under "steppe" in package.json.',
    );

  if (entry === undefined) return;
  if (/^\d/.test(entry.env['PORT'] ?? '')) warn(portIgnored(terms));
  if (!settings.hasCanary && settings.count === 1)
    warn('with one instance and no canary, the service is down during each update');
}
