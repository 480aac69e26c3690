import { expect, test } from '@jest/globals';
import { DRIVER_SETTINGS } from '@steppe/domain/internal';
import { DriverConfig } from '../driver-config.js';
import type { TaskStart } from '../task-driver.js';
import { javaArguments } from './java-arguments.js';

const lineOf = (config: TaskStart['config'], memoryMb = 300, memoryMaxMb = 0, env = {}): string =>
  javaArguments(new DriverConfig('java', config, DRIVER_SETTINGS.java), {
    env,
    resources: { memoryMb, memoryMaxMb } as TaskStart['resources'],
  }).join(' ');

test('needs a JAR or a class', () => {
  expect(lineOf({ jar_path: 'a.jar', jvm_options: ['-ea'], args: [1] })).toBe('-Xmx172m -ea -jar a.jar 1');
  expect(lineOf({ class: 'A', class_path: 'b' })).toBe('-Xmx172m -cp b A');
  expect(() => lineOf({ class_path: 'b' })).toThrow('config.jar_path or class must be set');
});

test.each([
  [128, 0, '-Xmx64m A'],
  [1_024, 0, '-Xmx768m A'],
  [128, 512, '-Xmx384m A'],
  [128, -1, 'A'],
])('memory = %d and memory_max = %d give %s', (memory, max, line) => {
  expect(lineOf({ class: 'A' }, memory, max)).toBe(line);
});

test.each([
  ['-Xmx1g', ''],
  ['-XX:MaxRAM=1g', ''],
  ['-XX:MaxRAMPercentage=40.0', '-Xmx120m '],
  ['-Xms256M', '-Xmx256m '],
  ['-Xms65536k', '-Xmx172m '],
])('respects %s, also in the environment', (option, heap) => {
  expect(lineOf({ class: 'A', jvm_options: [option] })).toBe(`${heap}${option} A`);
  expect(lineOf({ class: 'A' }, 300, 0, { JAVA_TOOL_OPTIONS: `-ea ${option}` })).toBe(`${heap}A`);
});
