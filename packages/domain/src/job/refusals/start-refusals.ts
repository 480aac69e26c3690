import { parseGoDuration } from '@steppe/values';
import type { BlockType } from '../definition/value-type.js';
import type { Task } from '../task.js';
import type { TaskGroup } from '../task-group.js';
import { attempt, isOutside, literals, typeProblems } from './config-values.js';
import { containerProblems } from './containers.js';
import { mountProblems } from './mounts.js';
import { taskFileProblems } from './task-files.js';

const SHORTEST_HEARTBEAT_NS = 100e6;

/** Why a built-in driver refuses to start a task, as far as that follows from the job alone. */
export function* startRefusals(task: Task, group: TaskGroup, settings: BlockType): Generator<string> {
  yield* typeProblems(settings, task.config);
  yield* mountProblems(task, group);
  yield* taskFileProblems(task);
  if (task.driver === 'docker' || task.driver === 'podman') return yield* containerProblems(task, group);
  const { work_dir: workDir, oom_score_adj: score } = task.config;
  if (task.driver === 'raw_exec' && isOutside(score, 0, 1_000)) yield 'oom_score_adj must be an integer from 0 to 1000';
  if (typeof workDir === 'string' && !/^(?:$|\$\{|(?:[A-Za-z]:)?[\\/])/.test(workDir))
    yield 'work_dir must be an absolute path';
  if (task.driver === 'node') yield* nodeProblems(task, group);
}

function* nodeProblems({ config, resources }: Task, { networks }: TaskGroup): Generator<string> {
  if (literals(config['heartbeat']).some((text) => Number(attempt(parseGoDuration, text) ?? 0) < SHORTEST_HEARTBEAT_NS))
    yield 'heartbeat must be a duration of at least 100ms';
  if (config['isolation'] !== 'thread') return;
  if (networks.some(({ mode }) => mode !== '' && mode !== 'host'))
    yield 'a thread cannot join the network of its group';
  if ((resources?.cores ?? 0) > 0) yield 'a thread cannot have reserved cores';
  if ((config['work_dir'] ?? '') !== '') yield 'a thread cannot have a work_dir';
}
