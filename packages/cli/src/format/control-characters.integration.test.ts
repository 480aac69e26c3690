import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { printable } from '@steppe/values/internal';
import { startScriptedAgent, type ScriptedAgent } from '../testing/scripted-agent.js';
import { formatColumns } from './columns.js';
import { printableChunks } from './control-characters.js';

const NAME = 'a\u001b[2J\u0007\r\u007f\u009b\u202e\u2066я';
const SHOWN = String.raw`a\u001b[2J\u0007\r\u007f\u009b\u202e\u2066я`;

let agent: ScriptedAgent;
beforeAll(async () => {
  agent = await startScriptedAgent({
    'GET /v1/namespaces': [{ Name: 'team', Description: NAME }],
    'GET /v1/var/key': { Namespace: 'default', Path: 'key', Items: { value: NAME } },
    'GET /v1/var/broken': () => ({ status: 500, body: NAME }),
    'GET /v1/raw': () => ({ body: NAME }),
    'GET /v1/agent/monitor': () => ({ body: `${NAME}\n` }),
  });
});
afterAll(() => agent.stop());

test('keeps layout, letters and emoji', () => {
  const text = 'a\tb\r\nзадача 👩‍💻\n';
  expect(printable(text)).toBe(text);
});

test('escapes a control character that is split across chunks', () => {
  const decode = printableChunks();
  expect(Array.from(Buffer.from(NAME), (byte) => decode(Uint8Array.of(byte))).join('')).toBe(SHOWN);
});

test('a cell cannot add a row, and its column is as wide as its escapes', () => {
  expect(
    formatColumns([
      ['a\nb', 'c'],
      ['d', 'e'],
    ]),
  ).toBe('a\\nb  c\nd     e');
});

test.each<[string, string[]]>([
  ['namespace list', []],
  ['var get', ['broken']],
  ['monitor', ['-plain', '-follow=false']],
])('%s %j escapes what an agent sends', async (words, args) => {
  const { out, error } = await agent.run(words, args);
  expect(out + error).toContain(SHOWN);
});

test('JSON is escaped and keeps its values', async () => {
  const { out } = await agent.run('namespace list', ['-json']);
  expect(out).toContain(SHOWN);
  expect(JSON.parse(out)).toMatchObject([{ Description: NAME }]);
});

test.each<[string, string[]]>([
  ['var get', ['-item=value', 'key']],
  ['operator api', ['/v1/raw']],
])('%s %j is exact in a pipe, and escaped in a terminal', async (words, args) => {
  expect((await agent.run(words, args)).out).toBe(NAME);
  expect((await agent.run(words, args, '', { isTerminal: true })).out).toBe(SHOWN);
});

test('a template is exact in a pipe, and escaped in a terminal', async () => {
  const args = ['-t', '{{range .}}{{.Description}}{{end}}'];
  expect((await agent.run('namespace list', args)).out).toBe(`${NAME}\n`);
  expect((await agent.run('namespace list', args, '', { isTerminal: true })).out).toBe(`${SHOWN}\n`);
});
