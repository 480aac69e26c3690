import type { Job, NodeRegistration } from '@steppe/domain';
import type { Variables } from '../hooks/allocation-hook.js';
import { interpolateText, InterpolationBudget, type Resolve } from './references.js';
import { variableName } from './variable-names.js';

export interface NodeInput {
  readonly node: NodeRegistration;
  readonly job: Pick<Job, 'region'>;
}

/** Characters that references may insert into one path, tag or header, of which a task can have thousands. */
const MAX_INSERTED_IN_SETTING = 32 * 1_024;

/**
 * Resolves references anywhere in a job; scopes differ only in their variables. Creating a scope takes constant time,
 * because hooks do it for each of many settings.
 */
export const scopeOf =
  (input: NodeInput, variables: Variables): Resolve =>
  (name) =>
    nodeValue(input, name) ?? variable(variables, name) ?? variable(variables, name.replace(/^env\./, ''));

/** Replaces `${…}` in one setting. @throws an `Error` if it grows too much */
export const interpolateSetting = (text: string, scope: Resolve): string =>
  interpolateText(text, scope, new InterpolationBudget(MAX_INSERTED_IN_SETTING));

/** Node attributes and metadata by their names in job files: `attr.…`, `meta.…` and `node.…`. */
export function nodeReferences(input: NodeInput): Variables {
  const references = { ...nodeFields(input) };
  for (const [name, value] of Object.entries(input.node.attributes)) references[`attr.${name}`] = value;
  for (const [name, value] of Object.entries(input.node.meta)) references[`meta.${name}`] = value;
  return references;
}

function nodeValue(input: NodeInput, name: string): string | undefined {
  if (name.startsWith('attr.')) return valueOf(input.node.attributes, name.slice('attr.'.length));
  if (name.startsWith('meta.')) return valueOf(input.node.meta, name.slice('meta.'.length));
  return name.startsWith('node.') ? valueOf(nodeFields(input), name) : undefined;
}

const nodeFields = ({ node, job }: NodeInput): Variables => ({
  'node.unique.id': node.id,
  'node.unique.name': node.name,
  'node.datacenter': node.datacenter,
  'node.region': job.region,
  'node.class': node.nodeClass,
  'node.pool': node.nodePool,
});

/** Nomad's variables are also found by a label or key as the job writes it. */
const variable = (variables: Variables, name: string): string | undefined =>
  valueOf(variables, name) ?? (name.startsWith('NOMAD_') ? valueOf(variables, variableName(name)) : undefined);

/** Looks up own properties only, so that inherited ones never count as variables. */
const valueOf = (values: Variables, name: string): string | undefined =>
  Object.hasOwn(values, name) ? values[name] : undefined;
