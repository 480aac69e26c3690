import { expect, test } from '@jest/globals';
import { defineCommand, type CliCommand } from '@steppe/extension';
import { findSteppeCandidates } from '../completion/steppe-candidates.js';
import { runCli } from '../dispatch/main-command.js';
import { runInMemory } from '../testing/scripted-agent.js';

const greet = defineCommand({
  name: 'acme greet',
  synopsis: 'greet somebody',
  groupSynopsis: 'tools of Acme',
  help: 'Greets somebody.',
  flags: { times: { kind: 'int', usage: 'how often' }, tone: { kind: 'string', usage: 'tone', oneOf: ['warm'] } },
  takes: '<name> [<title>]',
  run: ({ flags: { times = 1 }, args, stdout }) => stdout.write(`Hello ${args.join(' ')}\n`.repeat(times)),
});
const command = (fields: object): CliCommand => ({ name: 'x', synopsis: 'x', run: () => 0, ...fields });
const run = (line: string, ...commands: readonly CliCommand[]) =>
  runInMemory(line.split(' '), '', { commands: [greet, ...commands] });

test('a command gets typed flags and its arguments, and its text is escaped', async () => {
  expect(await run('acme greet -times=2 \u001b[2J')).toEqual({
    code: 0,
    out: 'Hello \\u001b[2J\n'.repeat(2),
    error: '',
  });
});

test('a command reads its input, writes bytes unchanged and chooses its exit code', async () => {
  const copy = defineCommand({
    name: 'copy',
    synopsis: 'copy',
    run: async ({ stdin, stderr }) => {
      for await (const chunk of stdin) stderr.write(chunk);
      return 3;
    },
  });
  expect(await runInMemory(['copy'], '\u001b', { commands: [copy] })).toEqual({ code: 3, out: '', error: '\u001b' });
});

test.each([
  ['-help', /^ {4}acme +tools of Acme$/m],
  ['-help', /^ {4}quota +list, show$/m],
  ['-help', /^ {4}job +(?!other)/m],
  ['acme -help', /^ {4}greet +greet somebody$/m],
  ['job -help', /^ {4}owners +x$/m],
  ['quota -help', /^ {4}list +x$/m],
  [
    'acme greet -h',
    /^Usage: steppe acme greet \[options\] <name> \[<title>\]\n\n {2}Greets somebody.*-times=<n>.*-address/s,
  ],
])('steppe %s shows %s', async (line, shown) => {
  const others = [{ name: 'job owners', groupSynopsis: 'other' }, { name: 'quota show' }, { name: 'quota list' }];
  expect(await run(line, ...others.map(command))).toEqual({ code: 0, out: expect.stringMatching(shown), error: '' });
});

test.each([
  ['acme gret', 1, 'did you mean "steppe acme greet"?'],
  ['acne greet', 127, 'did you mean "steppe acme"?'],
  ['acme greet -tims=2 a', 1, "did you mean -times?\nFor additional help try 'steppe acme greet -help'"],
  ['acme greet -times=x a', 1, 'invalid value "x" for flag -times'],
  ['acme greet', 1, 'Missing argument <name>'],
  ['acme greet a b c', 1, 'Unexpected argument: c'],
  ['acme greet a -times=2', 1, 'Flags go before the arguments'],
])('steppe %s is a mistake', async (line, code, told) => {
  expect(await run(line)).toEqual({ code, out: '', error: expect.stringContaining(told) });
});

test.each([
  [() => Promise.reject(new Error('no luck')), 'no luck'],
  [() => 256, 'must return an exit code from 0 to 255 or nothing, got 256'],
  [() => 'fine', "got 'fine'"],
])('a command that fails has exit code 1: %s', async (fail, told) => {
  expect(await run('x', command({ run: fail }))).toEqual({ code: 1, out: '', error: expect.stringContaining(told) });
});

test.each([
  [{ name: 'job run' }, '"job run" conflicts with the built-in command "job run"'],
  [{ name: 'run' }, '"run" conflicts with the built-in command "job run"'],
  [{ name: 'status web' }, 'conflicts with the built-in command "status"'],
  [{ name: 'acl token' }, 'is a built-in group'],
  [{ name: 'help' }, 'reserved word'],
  [{ name: 'acme greet' }, 'is already a command of this program'],
  [{ name: '-x' }, "got '-x'"],
  [{ name: undefined }, 'got undefined'],
  [{ synopsis: 1 }, 'synopsis must be a string, but is a number'],
  [{ flag: {} }, 'has the unknown member flag; did you mean flags?'],
  [{ run: undefined }, 'run must be a function'],
  [{ takes: [] }, 'takes must be a string, but is an array'],
  [{ flags: { token: { kind: 'string', usage: '' } } }, 'redefines -token'],
  [{ flags: { '-a': { kind: 'bool', usage: '' } } }, 'invalid name'],
  [{ flags: { all: { kind: 'boolean', usage: '' } } }, 'a kind (bool, string, strings, int) for -all'],
])('%j is reported, and other commands still work', async (fields, told) => {
  expect(await run('acme greet a', command(fields))).toEqual({
    code: 0,
    out: 'Hello a\n',
    error: expect.stringContaining(told),
  });
});

test('an interrupt aborts the signal, and restores the default handling', async () => {
  const listeners = new Set<() => void>();
  const counts: number[] = [];
  const watch = defineCommand({
    name: 'watch',
    synopsis: 'watch',
    run: (invocation) => {
      const before = listeners.size;
      const { signal } = invocation;
      for (const interrupt of listeners) interrupt();
      counts.push(before, listeners.size);
      signal.throwIfAborted();
    },
  });
  const onInterrupt = (listener: () => void) => {
    listeners.add(listener);
    return () => void listeners.delete(listener);
  };
  let error = '';
  const io = { environment: {}, onInterrupt, writeError: (text: string) => (error += text) };
  expect([await runCli(['watch'], io as never, [watch]), error]).toEqual([130, '']);
  expect(counts).toEqual([0, 0]);
});

test.each([
  [[], 'acm', ['acme']],
  [['acme'], '', ['greet']],
  [['acme', 'greet'], '-ti', ['-times']],
  [['acme', 'greet'], '-tone=', ['-tone=warm']],
])('shells complete %j %j', async (words, word, candidates) => {
  expect(await findSteppeCandidates({ words, word }, { environment: {} }, [greet])).toEqual(candidates);
});

test.each([
  ['deploy', 'deploy', 'deploy'],
  ['deploy', 'upgrade -check', 'upgrade'],
  ['backup now', 'backup now', 'backup'],
  ['volume snapshot', 'volume snapshot list', 'volume snapshot list'],
])('the command "%s" collides, so that `steppe %s` runs neither', async (name, line, builtIn) => {
  const own = command({ name, takes: '[<word>]', run: () => 7 });
  const error = expect.stringMatching(/^The command of this program cannot run: .*built-in.*; rename it\n$/);
  expect(await run(line, own)).toEqual({ code: 1, out: '', error });
  expect((await run(`steppe.${builtIn} -help`, own)).out).toContain(`Usage: steppe ${builtIn} [options]`);
});
