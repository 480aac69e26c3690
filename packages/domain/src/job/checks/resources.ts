import { goQuote } from '@steppe/values';
import type { TaskLogConfig } from '../log-config.js';
import type { RequestedDevice, TaskResources } from '../resources.js';
import { affinityProblems, operandProblems } from './constraints.js';
import { partProblems } from './problem-text.js';
import { CHOICES } from '../choices.js';

const MIN_CPU = 1;
const MIN_MEMORY_MB = 10;
export const MIN_DISK_MB = 10;
const NUMA_AFFINITIES: ReadonlySet<string> = new Set(CHOICES.numaAffinity);
const DISTINCT: ReadonlySet<string> = new Set(['distinct_hosts', 'distinct_property']);

/** Problems with the resources that a task requires. */
export function resourceProblems(resources: TaskResources): readonly string[] {
  const { cpu, cores, memoryMb, memoryMaxMb, secretsMb, devices, numa } = resources;
  const problems: string[] = [];
  if (cpu > 0 && cores > 0) problems.push("Task can only ask for 'cpu' or 'cores' resource, not both.");
  problems.push(...partProblems('', minimumProblems(resources)));
  if (cores < 0) problems.push(`cores value (${cores}) cannot be negative`);
  problems.push(
    ...devices.flatMap((device, index) =>
      partProblems(`device ${index + 1} failed validation: `, deviceProblems(device)),
    ),
  );
  if (numa !== undefined) {
    const names = new Set(devices.map(({ name }) => name));
    if (!NUMA_AFFINITIES.has(numa.affinity)) problems.push('numa affinity must be one of none, prefer, or require');
    problems.push(
      ...numa.devices
        .filter((name) => !names.has(name))
        .map((name) => `numa device ${goQuote(name)} not requested as task resource`),
    );
  }
  if (memoryMaxMb !== 0 && memoryMaxMb !== -1 && memoryMaxMb < memoryMb) {
    problems.push(`MemoryMaxMB value (${memoryMaxMb}) should be larger than MemoryMB value (${memoryMb})`);
  }
  if (secretsMb < 0) problems.push(`SecretsMB value (${secretsMb}) cannot be negative`);
  if (secretsMb > memoryMb) {
    problems.push(`SecretsMB value (${secretsMb}) cannot be larger than MemoryMB value (${memoryMb})`);
  }
  return problems;
}

function minimumProblems({ cpu, cores, memoryMb }: TaskResources): readonly string[] {
  const problems: string[] = [];
  if (cores === 0 && cpu < MIN_CPU) problems.push(`minimum CPU value is ${MIN_CPU}; got ${cpu}`);
  if (memoryMb < MIN_MEMORY_MB) problems.push(`minimum MemoryMB value is ${MIN_MEMORY_MB}; got ${memoryMb}`);
  return problems;
}

function deviceProblems({ name, constraints, affinities }: RequestedDevice): readonly string[] {
  return [
    ...(name === ''
      ? ['device name must be given as one of the following: type, vendor/type, or vendor/type/name']
      : []),
    ...constraints.flatMap((constraint, index) => {
      const title = `Constraint ${index + 1} validation failed: `;
      return DISTINCT.has(constraint.operand)
        ? [`${title}using unsupported operand ${goQuote(constraint.operand)}`]
        : partProblems(title, operandProblems(constraint));
    }),
    ...affinityProblems(affinities, ''),
  ];
}

/** Problems with the limits for a task's log files. */
export function logProblems({ maxFiles, maxFileSizeMb }: TaskLogConfig, diskMb: number): readonly string[] {
  const problems: string[] = [];
  if (maxFiles < 1) problems.push(`minimum number of files is 1; got ${maxFiles}`);
  if (maxFileSizeMb < 1) problems.push(`minimum file size is 1MB; got ${maxFileSizeMb}`);
  const sizeMb = maxFiles * maxFileSizeMb;
  if (sizeMb >= diskMb) {
    problems.push(`log storage (${sizeMb} MB) must be less than requested disk capacity (${diskMb} MB)`);
  }
  return problems;
}
