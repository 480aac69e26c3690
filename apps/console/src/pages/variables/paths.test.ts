import { expect, test } from '@jest/globals';
import { pathProblem } from './path-problem.js';
import { readersOf } from './readers.js';
import { directoryAt, directoryLink, directoriesAround, variableAt, variableLink } from './variable-address.js';

test.each([
  'shop/db',
  'nomads',
  'nomad/jobs',
  'nomad/jobs/web/app/server',
  'nomad/job-templates/web',
  '~a_B-1',
  'shop/',
  '',
])('a variable can be at %j', (path) => expect(pathProblem(path)).toBeUndefined());

test.each([
  ['shop db', 'This one contains a space.'],
  ['café', 'This one contains "é".'],
  ['a😀', 'This one contains "😀".'],
  ['/shop', 'A path must not begin with "/".'],
  ['nomad', '"nomad/" is reserved for job variables'],
  ['nomad/other', '"nomad/" is reserved for job variables'],
  ['nomad/job-templates/a/b', '"nomad/" is reserved for job variables'],
  ['a'.repeat(129), 'at most 128 characters. This one has 129.'],
])('no variable can be at %j', (path, problem) => expect(pathProblem(path)).toContain(problem));

test.each([
  ['nomad/jobs', {}],
  ['nomad/jobs/web', { job: 'web' }],
  ['nomad/jobs/web/app', { job: 'web', group: 'app' }],
  ['nomad/jobs/web/app/server', { job: 'web', group: 'app', task: 'server' }],
  ['nomad/jobs/web/app/server/more', undefined],
  ['nomad/job-templates/web', undefined],
  ['jobs/web', undefined],
])('tasks read %j', (path, readers) => expect(readersOf(path)).toEqual(readers));

test('addresses are those of Nomad', () => {
  const key = { Path: 'a/b/c', Namespace: 'apps' };
  expect(variableLink(key)).toBe('/variables/var/a/b/c@apps');
  expect(variableAt('a/b/c@apps')).toEqual({ ...key, isEdited: false });
  expect(variableAt('a/b/c%40apps/edit')).toEqual({ ...key, isEdited: true });
  expect(variableAt('a/edit')).toEqual({ Path: 'a/edit', Namespace: 'default', isEdited: false });
  expect(variableAt('100%')).toMatchObject({ Path: '100%' });
  expect(directoryLink('a/b/')).toBe('/variables/path/a/b');
  expect(directoryLink('', 'apps')).toBe('/variables?namespace=apps');
  expect([directoryAt(''), directoryAt('a/b'), directoryAt('a/b/')]).toEqual(['', 'a/b/', 'a/b/']);
  expect(directoriesAround('a/b/c')).toEqual([
    { name: 'a', directory: 'a/' },
    { name: 'b', directory: 'a/b/' },
  ]);
});
