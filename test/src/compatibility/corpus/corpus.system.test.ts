import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { stopCheckingResponses } from '../../openapi/check-responses.js';
import { root } from '../../workspace/workspace-dirs.js';
import { CorpusAgent } from './corpus-agent.js';
import { readEntries, readExtensions, type Results } from './entries.js';
import { promisedResult, readRecord, RECORDS } from './records.js';
import { checkExtensions, runPrograms, runScripts, runTasks } from './run-corpus.js';

const extensions = readExtensions();
const corpus = new CorpusAgent(root, extensions);

beforeAll(async () => {
  // Extensions have some of the documented routes.
  stopCheckingResponses();
  await corpus.start();
});
afterAll(() => corpus.cluster.stop());

/** An entry that has worked on no release only has to work now. */
function expectAsReleased(results: Results) {
  const promised = Object.keys(results).map((name) => [name, promisedResult(name) ?? { value: expect.any(String) }]);
  expect(JSON.parse(JSON.stringify(results))).toEqual(Object.fromEntries(promised));
}

test('extensions do what they did, and the log names each that 0.3.0 refused', async () => {
  const results = await checkExtensions(corpus, extensions.keys());
  expectAsReleased(results);
  const earlier = readRecord('4397b76a').results;
  const refused = [...extensions.keys()].filter((name) => 'error' in earlier[`extensions/${name}`]!);
  expect(refused).not.toEqual([]);
  const warnings = corpus.agent.program.output.match(/WARN.* problem=.*/g)?.join('\n') ?? '';
  expect(refused.filter((name) => !warnings.includes(`extension \\"${name}\\"`))).toEqual([]);
});

test('task modules do what they did, and an event says where the releases differed', async () => {
  const explained: string[] = [];
  const results = await runTasks(corpus, (name, { events }) => {
    if (events.some((text) => text.includes('run = '))) explained.push(`tasks/${name}`);
  });
  expectAsReleased(results);
  const differing = Object.keys(readEntries('tasks'))
    .map((name) => `tasks/${name}`)
    .filter((name) => RECORDS.every(({ results: each }) => 'value' in each[name]!))
    .filter((name) => new Set(RECORDS.map(({ results: each }) => JSON.stringify(each[name]))).size > 1);
  expect(differing).not.toEqual([]);
  expect(differing.filter((name) => !explained.includes(name))).toEqual([]);
  expect(explained).not.toContain('tasks/plain.mjs');
});

test('scripts do what they did', async () =>
  expectAsReleased(await runScripts(corpus, root, `${corpus.cluster.directory}/commands.mjs`)));

test('programs do what they did', async () => expectAsReleased(await runPrograms(root)));
