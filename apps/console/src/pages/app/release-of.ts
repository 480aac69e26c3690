import type { App, Job } from '@steppe/api';

/** The release to which a version of the service job belongs. */
export const releaseOfVersion = ({ Releases }: App, version: number): number | undefined =>
  Releases.find(({ Version }) => Version <= version)?.Version;

/** What all jobs of a release share: its code, and the references to its stored values. */
export function contentOf(job: Job | null | undefined): string {
  const task = job?.TaskGroups?.[0]?.Tasks?.[0];
  const code = task?.Artifacts?.find(({ RelativeDest }) =>
    ['local/app', 'local/app/'].includes(RelativeDest),
  )?.GetterSource;
  const values = Object.values(task?.Env ?? {}).flatMap((value) => value.split('${secret.').slice(1));
  return JSON.stringify([code, values.toSorted()]);
}

/**
 * The release whose code and values a cron run, a command or a pre-deploy step had. Only a step runs before its release.
 * @param contents - by the versions of the service job
 */
export function releaseOfRun(
  { Releases }: App,
  contents: ReadonlyMap<number, string>,
  { content, time, isStep }: { readonly content: string; readonly time: number; readonly isStep: boolean },
): number | undefined {
  const same = Releases.filter(({ Version }) => contents.get(Version) === content);
  const release = isStep
    ? same.findLast(({ Time }) => Time >= time)
    : same.find(({ Time, Outcome }) => Time <= time && Outcome === 'deployed');
  return release?.Version;
}
