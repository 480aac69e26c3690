import { expect, test } from '@jest/globals';
import { canonicalJob } from './canonical-job.js';
import { driverSettingWarnings } from './driver-warnings.js';
import { parseJobHcl } from './file/parse-job-hcl.js';

function warnings(driver: string, config: string): readonly string[] {
  const file = `job "j" {\ngroup "g" {\ntask "t" {\ndriver = "${driver}"\nconfig {\n${config}\n}\n}\n}\n}`;
  return driverSettingWarnings(canonicalJob(parseJobHcl(file), { priority: 50, region: 'global' }));
}

test.each([
  ['exec', 'comand = "x"', 'the driver "exec" has no setting "comand". Did you mean "command"?'],
  ['docker', 'image = "x"\nfrobnicate = 1', 'the driver "docker" has no setting "frobnicate"'],
  ['node', 'args = []', 'the driver "node" needs "module" in config'],
])('warns about the config of %s', (driver, config, problem) => {
  expect(warnings(driver, config)).toEqual([`task "t" of group "g" will not start: ${problem}`]);
});

test.each(['raw_exec', 'lxc', 'constructor'])('accepts a command for the driver %s', (driver) => {
  expect(warnings(driver, 'command = "x"')).toEqual([]);
});

test('limits the number of warnings', () => {
  expect(warnings('exec', Array.from({ length: 50 }, (_, at) => `k${at} = 1`).join('\n'))).toHaveLength(20);
});
