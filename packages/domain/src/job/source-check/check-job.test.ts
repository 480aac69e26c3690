import { expect, test } from '@jest/globals';
import { problemText } from '../checks/problem-text.js';
import { checkJob } from './check-job.js';
import { singleProblems } from './single-problems.js';

const HCL = `job "web" {
  group "app" {
    count = 2
    task "server" {
      driver = "lxc"
    }
    task "proxy" {
      driver = "qemu"
    }
  }
}
`;
const JOB = { ID: 'web', TaskGroups: [{ Name: 'app', Count: 2, Tasks: [{ Name: 'server', Driver: 'lxc' }] }] };
const JSON_TEXT = JSON.stringify({ Job: JOB }, undefined, 2);
const HCL_JSON = { job: { web: { group: { app: { count: 2, task: { server: { driver: 'lxc' } } } } } } };

test.each<[string, string | object]>([
  ['HCL', HCL],
  ['HCL with a byte order mark and CRLF', `\ufeff${HCL.replaceAll('\n', '\r\n')}`],
  ['HCL in UTF-16', Buffer.from(`\ufeff${HCL}`, 'utf16le')],
  ['the JSON form of HCL', JSON.stringify(HCL_JSON)],
  ['the JSON form of HCL as an object', HCL_JSON],
  ['JSON of the API', `\ufeff\n${JSON_TEXT}`],
  ['JSON of the API in UTF-16', Buffer.from(`\ufeff${JSON_TEXT}`, 'utf16le').swap16()],
  ['an object', { ...JOB, Priority: 50n, Meta: undefined }],
  ['an object below the key job', { job: JOB }],
])('a valid job is read from %s', (_, source) => {
  expect(checkJob(source)).toMatchObject({
    job: { id: 'web', priority: 50, region: 'global', taskGroups: [{ count: 2 }] },
    errors: [],
    warnings: [],
  });
});

test('each broken rule has the position of its task, group or job', () => {
  const source = HCL.replace('driver = "qemu"', '').replace('count = 2', 'count = -1');
  expect(checkJob(source, { name: 'web.hcl', maxPriority: 10 }).errors).toEqual([
    { file: 'web.hcl', line: 2, column: 3, message: expect.stringMatching(/count can't be negative$/) },
    {
      file: 'web.hcl',
      line: 7,
      column: 5,
      message: 'Task group app validation failed: Task proxy validation failed: Missing task driver',
    },
    { file: 'web.hcl', line: 1, column: 1, message: 'job priority must be between [1, 10]' },
  ]);
});

test.each<[string, string | Uint8Array, number, string]>([
  ['an unknown argument', HCL.replace('count', 'cuont'), 3, 'Did you mean "count"?'],
  ['a legacy code page', Buffer.from(HCL.replace('app', 'caf\u00e9'), 'latin1'), 2, 'save it as UTF-8'],
  ['a wrong type in JSON', JSON_TEXT.replace('2', '"2"'), 7, 'Job.TaskGroups[0].Count must be an integer, got "2"'],
  ['a trailing comma', JSON_TEXT.replace('"lxc"', '"lxc",'), 12, 'invalid JSON: JSON allows no comma'],
  ['a comment before JSON', `// web\r\n${JSON_TEXT}`, 1, 'JSON allows no comments'],
  ['a broken rule in JSON', JSON_TEXT.replace('lxc', ''), 9, 'Missing task driver'],
])('%s is reported with its line', (_, source, line, message) => {
  expect(checkJob(source).errors).toMatchObject([{ line, message: expect.stringContaining(message) }]);
});

test('unknown keys in JSON are warnings', () => {
  const source = JSON_TEXT.replace('"Count": 2', '"Cuont": 0, "OfAnotherVersion": null');
  const message = 'unknown field "Job.TaskGroups[0].Cuont" is ignored. Did you mean "Count"?';
  expect(checkJob(source)).toMatchObject({ errors: [], warnings: [{ line: 7, column: 9, message }] });
  expect(checkJob(JSON.parse(source) as object).warnings).toEqual([{ message }]);
});

test('variables and the settings of the server apply', () => {
  const source = `variable "n" { type = number }\n${HCL.replace('2', 'var.n')}`;
  expect(checkJob(source).errors).toMatchObject([{ message: expect.stringContaining('"n"') }]);
  expect(checkJob(source, { variables: { flags: ['n=9'] }, maxCount: 8 }).errors).toMatchObject([
    { message: 'total count was greater than configured job_max_count: 9 > 8' },
  ]);
});

const circular: Record<string, unknown> = {};
circular['Job'] = circular;

test.each<[string, unknown]>([
  ['nothing', undefined],
  ['null', null],
  ['a number', 7],
  ['a list', [JOB]],
  ['an empty file', ''],
  ['an empty object', {}],
  ['a missing job', '{"Job": null}'],
  ['an empty job block in JSON', '{"job": {}}'],
  ['a circular object', circular],
  ['binary data', Uint8Array.of(0x7f, 1, 2, 0, 0xff)],
  ['UTF-16 that was read as UTF-8', Buffer.from(HCL, 'utf16le').toString()],
  ['deep nesting', `{"Meta":${'['.repeat(20_000)}${']'.repeat(20_000)}}`],
  ['too many groups', { ID: 'web', TaskGroups: Array.from({ length: 1_001 }, () => ({})) }],
])('%s is an error, not an exception', (_, source) => {
  expect(checkJob(source as object).errors).not.toEqual([]);
});

test('nested lists of problems are split', () => {
  const inner = `B: ${problemText([`C: ${problemText(['one'])}`])}`;
  expect(singleProblems(`A: ${problemText([inner, 'two\nlines', `D: ${problemText(['three', 'four'])}`])}`)).toEqual([
    'A: B: C: one',
    'A: two\nlines',
    'A: D: three',
    'A: D: four',
  ]);
});

test('warns about each part of an object that its JSON would lack', () => {
  const Tasks = [{ Name: 'a', Driver: 'lxc', Env: {}, Config: { args: new Set(['a']), at: new Date(0), size: 1n } }];
  const { warnings } = checkJob({
    ID: 'a',
    Meta: new Map([['a', 'b']]),
    TaskGroups: [{ Name: 'a', Count: Number.NaN, Tasks }],
  });
  expect(warnings.map(({ message }) => message)).toEqual([
    'Meta is lost in JSON, because it is an instance of Map',
    'TaskGroups[0].Count is lost in JSON, because it is NaN',
    'TaskGroups[0].Tasks[0].Config.args is lost in JSON, because it is an instance of Set',
  ]);
});
