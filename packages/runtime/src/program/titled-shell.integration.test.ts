import { describe, expect, test } from '@jest/globals';
import { spawnSync } from 'node:child_process';
import { titledShell, titledShellPrefix } from './titled-shell.js';

const testOnLinux = process.platform === 'linux' ? test : test.skip;
const title = 'steppe-test web 5f3a9c1e';

const commands = {
  titledShell: (script: string, args: readonly string[]) => titledShell({ title, script }, args),
  titledShellPrefix: (script: string, args: readonly string[]) => ({
    words: [...titledShellPrefix({ title, script }), ...args],
    env: {},
  }),
};

describe.each(Object.entries(commands))('%s', (_name, commandOf) => {
  function run(script: string, args: readonly string[] = []) {
    const { words, env } = commandOf(script, args);
    const [program = '', ...rest] = words;
    return spawnSync(program, rest, { env: { PATH: process.env['PATH'], ...env }, encoding: 'utf8' });
  }

  test('passes arguments unchanged, and returns the exit code', () => {
    const args = [
      '',
      'a  b',
      '"\'\\',
      '$(echo no) `echo no` $STEPPE_SH',
      '*',
      '-e',
      'line\n\n',
      ...'0 1 2 3 4 5'.split(' '),
    ];
    const { stdout, status } = run(`printf '<%s>' "$@"; exit 7`, args);
    expect([stdout, status]).toEqual([args.map((each) => `<${each}>`).join(''), 7]);
  });

  test('takes more arguments than fit into one variable', () => {
    const long = 'x'.repeat(70_000);
    expect(run('echo $((${#1} + ${#2}))', [long, long]).stdout).toBe('140000\n');
  });

  test('leaves none of its variables to children', () => {
    expect(run('env', ['a']).stdout).not.toMatch(/steppe_/i);
  });

  testOnLinux('shows only the title in process lists', () => {
    const { stdout } = run('cat /proc/$$/comm /proc/$$/cmdline; :', ['hidden']);
    expect(stdout.replaceAll('\0', ' ')).toBe(`steppe-test\n/bin/sh -c eval "$STEPPE_SH" ${title} `);
  });
});

testOnLinux('a shell behind another program gets its arguments, and keeps its name', () => {
  const script = 'echo "$THROUGH $1"; cat /proc/$$/comm; :';
  const [program = '', ...args] = titledShellPrefix({ title, script }, ['env', "THROUGH=it's"]);
  expect(spawnSync(program, [...args, 'a  b'], { encoding: 'utf8' }).stdout).toBe("it's a  b\nsh\n");
});
