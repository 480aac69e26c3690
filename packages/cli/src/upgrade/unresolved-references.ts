// This module predicts whether the references in a job will have values when its tasks next start.
import { unresolvedInConfig, unresolvedInText } from '@steppe/agent-core/internal';
import type { Job, Task, TaskGroup } from '@steppe/domain';
import type { RegionFacts } from './region-facts.js';

type Presence = 'certain' | 'unknown' | 'missing';

interface TaskContext extends Pick<RegionFacts, 'nodes'> {
  readonly job: Job;
  readonly group: TaskGroup;
  readonly task: Task;
}

const PORT_VARIABLE = /^NOMAD_(?:HOST_|ALLOC_)?(?:PORT|IP|ADDR|INTERFACE)_/;
const ALWAYS_SET = /^(?:NOMAD_|VAULT_|node\.|env\.|PATH$|HOME$)/;

const toVariableName = (name: string): string => name.toUpperCase().replaceAll(/\W/g, '_');
const presenceIf = (isPresent: boolean): Presence => (isPresent ? 'certain' : 'missing');

/** Whether any task of a job has a reference whose value has the `wanted` presence. */
export const hasReference = (job: Job, { nodes }: RegionFacts, wanted: Presence): boolean =>
  job.taskGroups.some((group) =>
    group.tasks.some((task) => {
      const resolve = (name: string): string | undefined =>
        presenceOf(name, { job, group, task, nodes }) === wanted ? undefined : '';
      const find = (texts: Task['env']): boolean =>
        Object.values(texts).some((text) => unresolvedInText(text, resolve) !== undefined);
      const inMeta = Object.values({ ...job.meta, ...group.meta, ...task.meta }).some(
        (text) => unresolvedInText(text, () => undefined) !== undefined,
      );
      const inConfig = unresolvedInConfig(task.config, resolve) !== undefined;
      return inConfig || find(task.env) || (inMeta && wanted === 'missing');
    }),
  );

function presenceOf(name: string, { job, group, task, nodes = [] }: TaskContext): Presence {
  const [scope, key] = name.split('.');
  if (scope === 'secret') {
    const block = task.secrets.find((each) => each.name === key);
    if (block === undefined) return 'missing';
    return String(block.config['error_on_missing_key']) === 'true' ? 'certain' : 'unknown';
  }
  if (scope === 'attr' || scope === 'meta') {
    const count = nodes.filter((node) => name.replace(/^attr\./, '') in node).length;
    return nodes.length > 0 && (count === 0 || count === nodes.length) ? presenceIf(count > 0) : 'unknown';
  }
  const templates = task.templates.filter(({ env }) => env);
  if (name in task.env || templates.some(({ data }) => data.includes(`${name}=`))) return 'certain';
  const isNamed = (suffix: string): boolean => toVariableName(name).endsWith(`_${toVariableName(suffix)}`);
  if (name.startsWith('NOMAD_META_')) {
    const { metaRequired = [], metaOptional = [] } = job.parameterized ?? {};
    const keys = [...Object.keys({ ...job.meta, ...group.meta, ...task.meta }), ...metaRequired, ...metaOptional];
    return keys.some((each) => each.includes('${')) ? 'unknown' : presenceIf(keys.some(isNamed));
  }
  if (PORT_VARIABLE.test(name)) {
    const networks = [group, ...group.tasks.map(({ resources }) => resources)].flatMap(
      (owner) => owner?.networks ?? [],
    );
    const ports = networks.flatMap(({ reservedPorts, dynamicPorts }) => [...reservedPorts, ...dynamicPorts]);
    return presenceIf(ports.some(({ label }) => isNamed(label)));
  }
  if (ALWAYS_SET.test(name)) return 'certain';
  // A template can compute the names of its variables, and an upper-case one may come from the agent's environment.
  return templates.length > 0 || name === name.toUpperCase() ? 'unknown' : 'missing';
}
