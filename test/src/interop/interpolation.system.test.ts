import { beforeAll, expect, test } from '@jest/globals';
import { programOnPath } from '@steppe/testing';
import { describeWith } from './describe-with-program.js';
import { inConfig } from './interpolation-job.js';
import { runInterpolationJob, type Interpolated, type Values } from './interpolation-run.js';

/** Path of Nomad. The suite needs root and uses fixed ports, so it belongs in a network namespace of its own. */
const NOMAD = process.env['STEPPE_TEST_NOMAD'];
const busybox = programOnPath('busybox') ?? '';

const PLACES = ['env', 'meta', 'config', 'template', 'artifact'].concat(
  ['service', 'check'].flatMap((kind) => [`${kind} of the group`, `${kind} of the task`]),
);

/** Steppe knows Nomad's variables in both spellings of a hyphen, where Nomad knows one of them. */
function inOneSpelling(values: Values = {}): Values {
  const spelled = (name: string): string => (name.startsWith('NOMAD_') ? name.replaceAll('-', '_') : name);
  return Object.fromEntries(Object.entries(values).map(([name, value]) => [spelled(name), value]));
}

describeWith(busybox === '' ? undefined : NOMAD, 'needs STEPPE_TEST_NOMAD and busybox')(
  'interpolation, compared with nomad',
  () => {
    let nomad: Interpolated;
    let steppe: Interpolated;

    beforeAll(async () => {
      const onNomad = (configNames: readonly string[]): Promise<Interpolated> =>
        runInterpolationJob({
          busybox,
          configNames,
          program: { executable: NOMAD ?? '', runner: [] },
        });
      const configNames = inConfig(Object.keys((await onNomad([])).places['service of the task'] ?? {}));
      nomad = await onNomad(configNames);
      steppe = await runInterpolationJob({
        busybox,
        configNames,
      });
    }, 400_000);

    test.each(PLACES)('%s has the values that Nomad has, and no others', (place) => {
      // Nomad runs the checks of a task with the variables of its group, unless Consul runs them.
      const expected = nomad.places[place === 'check of the task' ? 'service of the task' : place] ?? {};
      expect(Object.keys(expected).length).toBeGreaterThan(30);
      expect(steppe.places[place]).toMatchObject(expected);
      expect(inOneSpelling(steppe.places[place])).toEqual(inOneSpelling(expected));
    });

    test('a process gets the variables that Nomad gives it', () => {
      // Nomad writes the reference in a key of meta in capitals before it resolves it.
      const { 'NOMAD_META_IN___NODE.DATACENTER_': NOMAD_META_IN_DC1, ...rest } = nomad.process;
      const expected = { ...rest, NOMAD_META_IN_DC1 } as Values;
      expect(steppe.process).toMatchObject(expected);
      expect(inOneSpelling(steppe.process)).toEqual(inOneSpelling(expected));
    });

    test('paths, mounts, name servers and the syntax of driver settings are as in Nomad', () => {
      expect(steppe.texts).toEqual(nomad.texts);
    });
  },
);
