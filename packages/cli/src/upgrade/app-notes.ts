// This module has the upgrade notes about apps. A job does not show the contents of its project, so only the next
// deployment can tell whether something would be lost.
import type { Job, Task } from '@steppe/api';
import { mayLoseValues } from '@steppe/apps/internal';
import { BUILD_RULES, buildRulesOf, isAppService, marksOf } from '@steppe/domain/apps/internal';
import type { Note } from './note.js';

const tasksOf = ({ TaskGroups }: Job): readonly Task[] => TaskGroups?.flatMap(({ Tasks }) => Tasks ?? []) ?? [];
const isSite = ({ Config }: Task): boolean =>
  typeof Config?.['module'] === 'string' &&
  Config['module'].startsWith('local/helper/') &&
  [Config['args']].flat()[0] === 'site';
const isApp = (job: Job): boolean => isAppService(marksOf(job));

const note = (applies: Note<Job>['applies'], text: string): Note<Job> => ({
  version: '0.7.0',
  applies,
  needsAction: true,
  text,
});

export const APP_NOTES: readonly Note<Job>[] = [
  note(
    mayLoseValues,
    'Without "buildEnv" in package.json, the build of this app has got all stored values, and now gets only the public ones. If it has a build, list the values that it needs there. Until then, `steppe deploy` refuses, and names them.',
  ),
  note(
    (job) => isApp(job) && buildRulesOf(job.Meta) === BUILD_RULES.legacy,
    'This app has the rules of 0.3.0, which are gone. Its next release leaves out keys and databases, follows the Procfile and the framework, and runs prestart. Remove -legacy and "legacy", and run `steppe deploy -dry-run`, which names what the app would lose and how to keep it.',
  ),
  note(
    (job) => isApp(job) && buildRulesOf(job.Meta) === BUILD_RULES.earlier,
    'This app has the rules of 0.4.0, which are gone. Its next release follows heroku-postbuild, engines and .nvmrc, and the builds of Angular, VitePress and Eleventy. `steppe deploy -dry-run` names what it would lose, and how to keep it.',
  ),
  note(
    (job) => buildRulesOf(job.Meta) < BUILD_RULES.present && tasksOf(job).some(isSite),
    'The next release of this site follows no link out of its directory. Replace such links with copies. Until then, `steppe deploy` refuses, and names them.',
  ),
];
