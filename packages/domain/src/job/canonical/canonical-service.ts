import type { Service } from '../service.js';

/** Maximum length of the name of a service or a check, with the names of its job, group and task interpolated. */
export const MAX_NAME_LENGTH = 1_024;

/** Names of the objects that a service belongs to. */
export interface ServiceNames {
  readonly job: string;
  readonly group: string;
  /** `group` for a service of the group. */
  readonly task: string;
}

/** Canonicalizes a service: interpolates its name and sets its task. */
export function canonicalService(service: Service, names: ServiceNames, namespace: string): Service {
  const name = writtenOut(service.name, names);
  const taskName = names.task === 'group' ? '' : names.task;
  return {
    ...service,
    name,
    taskName: service.taskName || taskName,
    // Consul has its own namespaces.
    namespace: service.provider === 'nomad' ? namespace : 'default',
    checks: service.checks.map((check) => ({
      ...check,
      name: writtenOut(check.name, names) || `service: "${name}" check`,
      taskName: check.taskName || taskName,
      advertise: '',
    })),
  };
}

function writtenOut(text: string, { job, group, task }: ServiceNames): string {
  if (!text.includes('${')) return text;
  const values = { BASE: `${job}-${group}-${task}`, JOB: job, TASKGROUP: group, TASK: task };
  return Object.entries(values).reduce((name, [key, value]) => replaced(name, `\${${key}}`, value), text);
}

/**
 * Names can contain references themselves and grow exponentially, so this stops once the name is too long to be valid.
 */
function replaced(text: string, reference: string, value: string): string {
  const [first = '', ...rest] = text.split(reference);
  let name = first;
  for (const part of rest) {
    name += value + part;
    if (name.length > MAX_NAME_LENGTH) return name.slice(0, MAX_NAME_LENGTH + 1);
  }
  return name;
}
