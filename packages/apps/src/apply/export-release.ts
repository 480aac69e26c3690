import { ConnectionFailed } from '@steppe/api';
import { variablePath } from '@steppe/domain/apps/internal';
import { messagesTo } from '#workstation';
import type { Session } from '../events.js';
import { constraintsOf } from '../jobs/app-runtime.js';
import { cronJobsOf } from '../jobs/batch-jobs.js';
import { jobSource } from '../jobs/job-source.js';
import { planAppChange } from '../plan/plan-change.js';
import { buildProject } from '../project/build-project.js';
import type { BuildRequest } from '../project/project-build.js';
import { absentApp } from '../record/app-state.js';
import { readAppState } from '../record/read-app.js';
import { volumeText } from '../volumes/app-volumes.js';
import { stepJobsOf } from './release-step.js';
import { storeValues } from './stored-env.js';

/**
 * Builds a project into a staging directory and stores its values, but registers no job. Without values, it needs no
 * agent.
 * @returns the job and volume files with which the user can run the app, with the service job first
 */
export async function exportApp(session: Session, request: BuildRequest): Promise<readonly string[]> {
  const { client, report } = session;
  const [warn, say] = [messagesTo(report, 'warning'), messagesTo(report, 'notice')];
  const known = await readAppState(client, request).catch((error: unknown) => {
    if (!(error instanceof ConnectionFailed) || request.values !== undefined) throw error;
    warn('no agent answers, so the job lacks the settings of earlier deployments');
    return undefined;
  });
  const app = known ?? absentApp(client.namespace, request);
  const build = await buildProject(session, app, { ...request, isStaged: true, isOffline: known === undefined });
  // The user manages the volumes of an exported job, so new volumes are allowed.
  const { action, warnings } = planAppChange(app, { kind: 'code', build, newVolumes: true });
  if (action.type !== 'release') return [];
  warnings.forEach(warn);
  const { spec, job } = action;
  const batch = [...stepJobsOf(action), ...cronJobsOf(spec, build.helper)];
  await storeValues(client, app, action, batch);
  const names = Object.keys(spec.runtime.storedKeys).join(', ');
  if (names !== '')
    say(`${request.values === undefined ? 'Keeping' : 'Stored'} ${names} in the variable ${variablePath(app.name)}`);
  const others = [
    ...spec.runtime.volumes.map(
      ({ source }) => `# A file for \`steppe volume create\`\n${volumeText(source, constraintsOf(spec.runtime))}`,
    ),
    ...batch.map((each) => `# Another job file\n${jobSource(each.job)}`),
  ];
  const places = [...build.sources, build.nodeSource, build.helper.source].filter(Boolean).join(' and ');
  const advice = others.length === 0 ? 'Save the job' : 'Save each job and volume as a file';
  say(`Copied the files to ${places}. ${advice} in the current directory.`);
  return [jobSource(job), ...others];
}
