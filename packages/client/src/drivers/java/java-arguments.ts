import type { DriverConfig } from '../driver-config.js';
import type { TaskStart } from '../task-driver.js';

/** What a small JVM needs beside its heap, for classes, compiled code and threads. */
const NON_HEAP_MB = 128;
const UNITS = ['', 'k', 'm', 'g', 't'];

/** The command line of a task, after `java`. @throws DRIVER_CONFIG_INVALID */
export function javaArguments(
  config: DriverConfig,
  { env, resources }: Pick<TaskStart, 'env' | 'resources'>,
): readonly string[] {
  if (!config.has('jar_path') && !config.has('class')) throw config.invalid('jar_path', 'or class must be set');
  const options = config.texts('jvm_options');
  const inherited = ['JAVA_TOOL_OPTIONS', 'JDK_JAVA_OPTIONS'].flatMap((name) => env[name]?.split(/[\s"']+/) ?? []);
  const ifSet = (key: string, ...flag: readonly string[]): readonly string[] =>
    config.has(key) ? [...flag, config.text(key)] : [];
  return [
    ...heapOption([...inherited, ...options], resources),
    ...options,
    ...ifSet('class_path', '-cp'),
    ...ifSet('jar_path', '-jar'),
    ...ifSet('class'),
    ...config.texts('args'),
  ];
}

/** The JVM cannot see its cgroup, and would size the heap for the whole machine. Every JVM knows `-Xmx`, unlike `-XX:MaxRAM`. */
function heapOption(options: readonly string[], { memoryMb, memoryMaxMb }: TaskStart['resources']): readonly string[] {
  const last = (pattern: RegExp): readonly string[] =>
    options.map((option) => pattern.exec(option)).findLast((match) => match !== null) ?? [];
  if (memoryMaxMb < 0 || last(/^-(?:Xmx|XX:MaxHeapSize=|XX:MaxRAM=)/).length > 0) return [];
  const limitMb = Math.max(memoryMb, memoryMaxMb);
  const [, percent] = last(/^-XX:MaxRAMPercentage=(\d+(?:\.\d*)?)$/);
  const defaultMb = Math.max(limitMb / 2, Math.min(limitMb * 0.75, limitMb - NON_HEAP_MB));
  const heapMb = percent === undefined ? defaultMb : (limitMb * Number(percent)) / 100;
  // The JVM refuses a maximum below the initial size.
  const [, initial = '0', unit = ''] = last(/^-(?:Xms|XX:InitialHeapSize=)(\d+)([kmgt]?)$/i);
  const initialMb = Number(initial) * 1_024 ** (UNITS.indexOf(unit.toLowerCase()) - 2);
  return [`-Xmx${Math.ceil(Math.max(heapMb, initialMb))}m`];
}
