import { dirname } from 'node:path';
import { listingText, messagesTo, relativeName } from '#workstation';
import type { Report } from '../events.js';
import { TERMS, type Terms } from '../terms.js';
import type { LocalData } from './local-data.js';
import type { ProjectBuild } from './project-build.js';

const MAX_NAMES = 10;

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

  const namesOf = (kind: LocalData['kind']): string => {
    const names = release.localData.filter((each) => each.kind === kind).map(({ path }) => nameOf(path));
    return (
      names.slice(0, MAX_NAMES).join(', ') + (names.length > MAX_NAMES ? ` and ${names.length - MAX_NAMES} more` : '')
    );
  };
  const [databases, credentials] = [namesOf('database'), namesOf('credentials')];
  const remedy = 'To ship a file, add the line !PATH to .steppeignore';
  if (databases !== '') warn(`the release leaves out the database of this machine: ${databases}. ${remedy}`);
  if (credentials !== '') warn(`the release leaves out files with a key or token: ${credentials}. ${remedy}`);
  if ((subject.app.job === undefined || databases !== '') && volumes.mounts.length === 0 && entry?.isSite !== true)
    say(
      'Files that the app writes do not outlast a release. To keep a directory, add it to "volumes" under "steppe" in package.json.',
    );

  if (entry === undefined) return;
  if (/^\d/.test(entry.env['PORT'] ?? '')) warn(portIgnored(terms));
  if (!settings.hasCanary && settings.count === 1)
    warn('with one instance and no canary, the service is down during each update');
}
