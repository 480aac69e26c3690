import { describe, expect, test } from '@jest/globals';
import { spawnSync } from 'node:child_process';
import { launchOf } from './launch.js';
import { findSystemTools } from '../../host/system-tools.js';

/** Stands for a privileged program, and reports what it was given. */
const SPY = ['/bin/sh', '-c', 'echo "$PWD $PATH [$LD_PRELOAD]" >&2; exec "$@"', 'spy'];
const env = {
  PATH: '/job:/usr/bin:/bin',
  LD_PRELOAD: '',
  V0: 'a "carrier"',
  V1: "$V0's",
  'odd.name': 'kept',
  '-u': 'x',
};

describe.each([...new Set([false, findSystemTools().hasEnvTemplates])])('with env templates: %s', (hasEnvTemplates) => {
  function run(command: readonly string[], variables = {}) {
    const job = { launcher: SPY, command, env: { ...env, ...variables }, folder: '/usr' };
    const launch = launchOf(job, { hasEnvTemplates, hasUserSwitch: false });
    const [program = '', ...args] = launch.words;
    return { ...spawnSync(program, args, { cwd: launch.cwd, env: launch.env, encoding: 'utf8' }), launch };
  }

  test("the launcher gets neither the job's environment, nor its search path or working directory", () => {
    const { stderr, stdout } = run(['sh', '-c', 'pwd; echo "<$1>"', 'sh', 'a  b'], { LD_PRELOAD: ' ' });
    expect(stderr).toMatch(/^\/ \S+ \[\]\n$/);
    expect(stderr).not.toContain('/job');
    expect(stdout).toBe('/usr\n<a  b>\n');
  });

  test('the command gets all variables, and no process list shows their values', () => {
    const { stdout, launch } = run(['env']);
    const lines = stdout.split('\n').filter((line) => !/^(PWD|OLDPWD|SHLVL|_)=|^$/.test(line));
    const expected = Object.entries(env).map(([name, value]) => `${name}=${value}`);
    expect(lines.toSorted()).toEqual(expected.toSorted());
    expect(launch.words.join(' ')).not.toContain('carrier');
  });
});
