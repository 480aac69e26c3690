// @needs real-time
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { skipUnless } from '@steppe/testing';
import { CASES } from './cases.js';
import { fillCluster } from './cluster-cases.js';
import { Comparison, comparisonObstacle, FAILS } from './comparison.js';
import { fillConsul } from './consul-cases.js';
import { DIFFERENCES } from './differences.js';
import { FAILING_CASES } from './function-cases.js';
import { fillVault } from './vault-cases.js';

const LISTED = Object.values(DIFFERENCES).flat();

const PRINT_ENV = {
  Config: { command: '/bin/sh', args: ['-c', 'grep -az -e ^X_ -e ^__proto /proc/$$/environ | sort -z > local/out'] },
};
const withEnvFile = (EmbeddedTmpl: string): object => ({
  ...PRINT_ENV,
  Templates: [{ EmbeddedTmpl, DestPath: 'local/env', Envvars: true }],
});

const obstacle = comparisonObstacle();

skipUnless(
  describe,
  obstacle === undefined,
  obstacle ?? '',
)('templates beside Nomad', () => {
  const comparison = new Comparison();
  const runOnBoth = (task: object) => comparison.onBoth((agent) => comparison.run(agent, task));
  beforeAll(async () => {
    await comparison.start();
    await Promise.all([fillVault(comparison.vault), fillConsul(comparison.consul), comparison.onBoth(fillCluster)]);
  });
  afterAll(() => comparison.stop());

  test.each(Object.entries(CASES))('render the same, except for the listed differences: %s', async (_, cases) => {
    const { nomad, steppe } = await comparison.render(cases);
    const different = cases.filter((each) => nomad[each] !== steppe[each]);
    const unlisted = different.filter((each) => !LISTED.some((pattern) => pattern.test(each)));
    const isIn = (all: readonly string[], pattern: RegExp): boolean => all.some((each) => pattern.test(each));
    expect({
      unlisted: unlisted.map((each) => ({ case: each, nomad: nomad[each], steppe: steppe[each] })),
      outdated: LISTED.filter((pattern) => isIn(cases, pattern) && !isIn(different, pattern)),
      failed: cases.filter((each) => steppe[each] === FAILS),
    }).toEqual({ unlisted: [], outdated: [], failed: [] });
  });

  test('fail for the same calls', async () => {
    const expected = Object.fromEntries(FAILING_CASES.map((each) => [each, FAILS]));
    expect(await comparison.render(FAILING_CASES)).toEqual({ nomad: expected, steppe: expected });
  });

  test('set the same environment, except that Steppe does not cut a value at a # without a space', async () => {
    const { nomad, steppe } = await runOnBoth(
      withEnvFile(String.raw`__proto__=1
      X_COMMENT=a # b
      X_CUT=a#b
      X_QUOTES= a "b\u00e9\ud83d\ude00" 'c\n' d\n
      X_LARGE={{ sprig_repeat 10000 "😀" | toJSON }}
      {{ with secret "kv/values" }}{{ range $k, $v := .Data }}
      X_{{ $k }}={{ toJSON $v | toJSON }}{{ end }}{{ end }}`),
    );
    expect(steppe.output).toContain('=9007199254740993\0');
    expect(steppe.output).toBe(nomad.output?.replace('X_CUT=a\0', 'X_CUT=a#b\0'));
  });

  test('start no task with a variable that is not UTF-8', async () => {
    const failed = { output: undefined, events: expect.stringContaining('valid UTF-8') };
    expect(await runOnBoth(withEnvFile(String.raw`X_A={{ "\xff" }}`))).toEqual({ nomad: failed, steppe: failed });
  });

  test('get the same values from secret blocks', async () => {
    const keys = 'v.big v.float v.huge v.yes v.empty v.text v.__proto__ v.list n.big n.text n.__proto__'.split(' ');
    const { nomad, steppe } = await runOnBoth({
      ...PRINT_ENV,
      Secrets: [
        { Name: 'v', Provider: 'vault', Path: 'kv/bl%6Fck' },
        { Name: 'n', Provider: 'nomad', Path: 'shared/a-b' },
      ],
      Env: Object.fromEntries(keys.map((key, n) => [`X_${n}`, `\${secret.${key}}`])),
    });
    expect(steppe.output).toContain('X_0=9007199254740993\0');
    expect(steppe.output).toBe(nomad.output);
  });

  test('Steppe warns about lists that ACLs filter, whether or not they hide a variable', async () => {
    const prefixes = [
      '"hidden"',
      '"none/"',
      '"shared"',
      '"shared/none"',
      '""',
      '(print "nomad/jobs/" (env "NOMAD_JOB_ID"))',
    ];
    const EmbeddedTmpl = prefixes.map((prefix) => `{{ nomadVarList ${prefix} }}`).join('');
    const { events } = await comparison.run(comparison.steppe, {
      Templates: [{ EmbeddedTmpl, DestPath: 'local/out' }],
    });
    expect(events.match(/(?<=ACLs may have filtered nomadVarList )"[^"]*"/g)?.toSorted()).toEqual([
      '"hidden"',
      '"none/"',
    ]);
  });
});
