import { goQuote } from '@steppe/values';
import { formatDurationMs } from '@steppe/values/internal';
import type { Job } from '../job.js';
import type { Task, TaskAction, TaskLifecycle } from '../task.js';
import type { TaskGroup } from '../task-group.js';
import { affinityProblems, taskConstraintProblems } from './constraints.js';
import { partProblems, repeatedNames } from './problem-text.js';
import { logProblems, resourceProblems } from './resources.js';
import { identityProblems, secretProblems, vaultProblems } from './secrets.js';
import { artifactProblems, escapesAllocation, templateProblems } from './task-files.js';
import { portLabels, taskServiceProblems } from './task-services.js';
import { csiPluginProblems, mountProblems } from './volumes.js';
import { CHOICES } from '../choices.js';

const HOOKS: ReadonlySet<string> = new Set(CHOICES.hook);
const ACTION_NAME = /^[^\s]{1,128}$/;
const PROXY_KIND = 'connect-proxy:';

/** Context of the tasks in a group. */
export interface GroupContext {
  readonly group: TaskGroup;
  /** Type of the job. */
  readonly type: string;
  /** Port labels of the group. */
  readonly ports: ReadonlySet<string>;
  /** Names of the group's services that have a proxy. */
  readonly proxied: ReadonlySet<string>;
}

export const groupContext = (group: TaskGroup, { type }: Job): GroupContext => ({
  group,
  type,
  ports: portLabels(group.networks),
  proxied: new Set(
    group.services.filter(({ connect }) => connect?.sidecarService !== undefined).map(({ name }) => name),
  ),
});

/** Problems with a task, without the name of the task. */
export function taskProblems(task: Task, context: GroupContext): readonly string[] {
  const { resources, logConfig, vault, lifecycle, dispatchPayload, csiPlugin } = task;
  const { group, type, ports } = context;
  return [
    ...nameProblems(task.name),
    ...(task.driver === '' ? ['Missing task driver'] : []),
    ...timeProblems(task, group, type),
    ...(resources === undefined ? [] : partProblems('', resourceProblems(resources))),
    ...(logConfig === undefined ? [] : partProblems('', logProblems(logConfig, group.ephemeralDisk?.sizeMb ?? 0))),
    ...taskConstraintProblems(task.constraints),
    ...affinityProblems(task.affinities, type),
    ...partProblems('', taskServiceProblems(task, ports)),
    ...(vault === undefined ? [] : vaultProblems(vault)),
    ...templateProblems(task.templates),
    ...artifactProblems(task.artifacts),
    ...(dispatchPayload !== undefined && escapesAllocation(dispatchPayload.file)
      ? ['Dispatch Payload validation failed: destination escapes allocation directory']
      : []),
    ...(lifecycle === undefined ? [] : lifecycleProblems(lifecycle)),
    ...proxyProblems(task, context),
    ...mountProblems(task.volumeMounts, group),
    ...(csiPlugin === undefined ? [] : csiPluginProblems(csiPlugin)),
    ...identityProblems(task),
    ...secretProblems(task),
    ...actionProblems(task.actions),
  ];
}

/** The name becomes a directory next to the shared `alloc` directory. */
function nameProblems(name: string): readonly string[] {
  if (name === '') return ['Missing task name'];
  return [
    ...(name === 'alloc' ? ['Task cannot be named "alloc"'] : []),
    ...(name === '.' || name === '..' ? [`Task cannot be named ${goQuote(name)}`] : []),
    ...(/[/\\]/.test(name) ? ['Task name cannot include slashes'] : []),
    ...(name.includes('\0') ? ['Task name cannot include null characters'] : []),
  ];
}

function timeProblems(
  { killTimeoutMs, shutdownDelayMs }: Task,
  { update }: TaskGroup,
  type: string,
): readonly string[] {
  const problems: string[] = [];
  if (killTimeoutMs < 0) problems.push('KillTimeout must be a positive value');
  const deadlineMs = update?.progressDeadlineMs ?? 0;
  if (type === 'service' && deadlineMs > 0 && killTimeoutMs > deadlineMs) {
    // The typo is the same as in Nomad.
    problems.push(
      `KillTimout (${formatDurationMs(killTimeoutMs)}) longer than the group's ProgressDeadline (${formatDurationMs(deadlineMs)})`,
    );
  }
  if (shutdownDelayMs < 0) problems.push('ShutdownDelay must be a positive value');
  return problems;
}

function lifecycleProblems({ hook }: TaskLifecycle): readonly string[] {
  if (hook === '') return ['Lifecycle validation failed: no lifecycle hook provided'];
  return HOOKS.has(hook) ? [] : [`Lifecycle validation failed: invalid hook: ${hook}`];
}

/** A task can be the proxy for a service of its group. */
function proxyProblems({ kind, services, leader }: Task, { proxied }: GroupContext): readonly string[] {
  if (!kind.startsWith(PROXY_KIND)) return [];
  const name = kind.slice(PROXY_KIND.length);
  const problems: string[] = [];
  if (services.length > 0) problems.push('Connect proxy task must not have a service block');
  if (leader) problems.push('Connect proxy task must not have leader set');
  if (!proxied.has(name)) problems.push(`No Connect services in task group with Connect proxy (${goQuote(name)})`);
  return problems;
}

const actionProblems = (actions: readonly TaskAction[]): readonly string[] => [
  ...repeatedNames(actions.map(({ name }) => name)).map(({ name }) => `Action ${name} defined multiple times`),
  ...actions.flatMap(({ name, command }) =>
    partProblems(`Action ${name} validation failed: `, [
      ...(command === '' ? ['command cannot be empty'] : []),
      ...(ACTION_NAME.test(name) ? [] : [`invalid name '${name}'`]),
    ]),
  ),
];
