import type { App, FailingApp, IngressStatus, JobHealth } from '@steppe/api';
import { cronId, describeFailures, stepId } from '@steppe/api/internal';
import { TROUBLED } from '../overview/job-problems.js';

export interface AppHealth {
  /** A job's health status, `unknown` or `not deployed`. */
  readonly status: string;
  /** Empty if the status says it all. */
  readonly reason: string;
  /** What needs attention, the service first. Each reason names its part of the app. */
  readonly causes: readonly JobHealth[];
}

/** Finds the health of a job; `undefined` if it has not been read, or there is no such job. */
export type FindHealth = (namespace: string, id: string) => JobHealth | undefined;

export function healthFinder(healths: readonly JobHealth[] = []): FindHealth {
  const byKey = new Map(healths.map((each) => [`${each.Namespace}/${each.ID}`, each]));
  return (namespace, id) => byKey.get(`${namespace}/${id}`);
}

/** A reason of a job in the terms of apps, whose users never named its tasks and groups. */
export const inAppTerms = (reason: string): string =>
  reason.replace('Task "app" of group "command": ', '').replace('Task "app" of group', 'Process');

function troubleOf(health: JobHealth | undefined, lead = ''): readonly JobHealth[] {
  if (health === undefined || !TROUBLED.some((status) => status === health.Status)) return [];
  return [{ ...health, Reason: lead + inAppTerms(health.Reason) }];
}

/**
 * Combines the health of an app's jobs. One-off commands say nothing about the app.
 * @param failing - the apps whose visitors get errors, if that is known
 */
export function appHealth(
  app: App,
  find: FindHealth,
  ingress?: IngressStatus,
  failing?: readonly FailingApp[],
): AppHealth {
  const { Name, Namespace, Stopped, Releases, CronTasks } = app;
  const [newest] = Releases;
  const service = find(Namespace, Name);
  const lastStep = find(Namespace, stepId(Name));
  const step = (lastStep?.SubmitTime ?? 0) > (newest?.Time ?? 0) ? lastStep : undefined;
  const recorded = (lead: string, Reason: string): readonly JobHealth[] =>
    Reason === ''
      ? []
      : [{ ID: Name, Namespace, ParentID: '', Type: 'service', Status: 'degraded', Reason: lead + Reason }];
  const tasks = CronTasks.map((task) => ({ ...task, health: find(Namespace, cronId(Name, task.Name)) }));
  const ofService = troubleOf(service);
  const errors = failing?.find((each) => each.Namespace === Namespace && each.App === Name);
  const causes = [
    ...ofService,
    // The job forgets a failed deployment once that is collected.
    ...(Stopped || ofService[0]?.DeploymentID !== undefined ? [] : recorded('', releaseFailure(app))),
    ...troubleOf(step, 'Pre-deploy step: '),
    ...tasks.flatMap(({ Name: task, Problem, health }) => {
      const lead = `Cron task "${task}": `;
      return [...troubleOf(health, lead), ...recorded(lead, Problem)];
    }),
    ...(Stopped || ingress === undefined ? [] : recorded('', domainProblem(app, ingress))),
    ...(Stopped || errors === undefined ? [] : recorded('', describeFailures(errors))),
  ];
  const verdict = (status: string, reason = ''): AppHealth => ({ status, reason: causes[0]?.Reason ?? reason, causes });
  if (Stopped) return verdict('stopped');
  if (causes.length > 0) return verdict(ofService[0]?.Status ?? (newest === undefined ? 'failing' : 'degraded'));
  if (step !== undefined && step.JobStatus !== 'dead') return verdict('deploying', 'The pre-deploy step is running');
  if (newest === undefined) return verdict('not deployed');
  if (service?.Status === 'deploying') return verdict('deploying', inAppTerms(service.Reason));
  if (service === undefined || tasks.some(({ health, Paused }) => health === undefined && !Paused))
    return verdict('unknown', 'The health of one of its jobs is not known');
  if (service.Status === 'healthy' && app.Domains.length > 0 && ingress === undefined)
    return verdict('unknown', 'It is not known whether the ingress serves it');
  if (service.Status === 'healthy' && app.Domains.length > 0 && failing === undefined)
    return verdict('unknown', 'It is not known whether its requests fail');
  return verdict(service.Status);
}

/** Explains why visitors cannot reach an app. The text is empty if they can. */
function domainProblem({ Name, Namespace, Domains }: App, ingress: IngressStatus): string {
  if (Domains.length === 0) return '';
  if (!ingress.Namespaces.includes(Namespace)) return 'No ingress serves the domains of its namespace';
  if (ingress.Address === '') return 'The ingress is not running, so no domain answers';
  const taken = ingress.Domains.find((each) => each.Taken && each.Namespace === Namespace && each.App === Name);
  if (taken !== undefined) return `The domain ${taken.Name} belongs to another app`;
  const share = ingress.Shares?.find((each) => each.Namespace === Namespace);
  if (share?.LeftOut.some((each) => each.Job === Name && each.Domains > 0))
    return 'The ingress leaves out domains of it, because its namespace exceeds its share';
  const uncertified = Domains.find((domain) => ingress.Uncertified?.includes(domain));
  return uncertified === undefined ? '' : `The domain ${uncertified} has no certificate`;
}

function releaseFailure({ Releases: [newest, before] }: App): string {
  const failed = newest?.Automatic ? before : newest;
  const outcome = newest?.Automatic ? 'failed and was reverted' : 'failed';
  // A list has only the newest release.
  if (failed?.Outcome !== 'failed') return newest?.Automatic ? `The last release ${outcome}` : '';
  return `Release ${failed.Version} ${outcome}${failed.Description && `: ${failed.Description}`}`;
}
