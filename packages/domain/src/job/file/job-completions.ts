import type { GivenBlock } from '@steppe/hcl';
import type { AnyWireSchema } from '../../wire/wire-schema.js';
import { AFFINITY_WIRE, CONSTRAINT_WIRE } from '../constraint.js';
import { PERIODIC_WIRE } from '../launches.js';
import { NETWORK_WIRE } from '../resources.js';
import { VAULT_WIRE } from '../secrets.js';
import { TASK_GROUP_WIRE } from '../task-group.js';
import { DEFAULT_IDENTITY } from '../task-identities.js';
import { CHANGE_SCRIPT_WIRE, TEMPLATE_WIRE } from '../task-files.js';
import { TASK_WIRE } from '../task.js';
import type { BlockDocument, Completion, Report } from './block-documents.js';
import { SHORT_FORMS, SHORT_TARGET_FORMS } from './job-shape.js';

/** Additions to the JSON of blocks that do not come from their keys. */
export const JOB_COMPLETIONS: ReadonlyMap<AnyWireSchema, Completion> = new Map<AnyWireSchema, Completion>([
  [CONSTRAINT_WIRE, completeCondition],
  [AFFINITY_WIRE, completeCondition],
  [NETWORK_WIRE, sortPorts],
  [PERIODIC_WIRE, (periodic) => fill(periodic, periodic['Spec'] || periodic['Specs'] ? { SpecType: 'cron' } : {})],
  [VAULT_WIRE, (vault) => fill(vault, { Env: true, DisableFile: false, ChangeMode: 'restart' })],
  [
    TEMPLATE_WIRE,
    (template) => fill(template, { ChangeMode: 'restart', Perms: '0644', Splay: 5_000_000_000, ErrMissingKey: false }),
  ],
  [
    CHANGE_SCRIPT_WIRE,
    (script) => fill(script, { Args: [], Timeout: 5_000_000_000, FailOnError: false, RunOnFirstRender: false }),
  ],
  [TASK_GROUP_WIRE, completeGroup],
  [TASK_WIRE, completeTask],
]);

/** Sets fields that have no value. */
function fill(document: BlockDocument, values: BlockDocument): void {
  for (const [name, value] of Object.entries(values)) document[name] ??= value;
}

/** Expands short forms such as `version = ">= 1"`. */
function completeCondition(document: BlockDocument, { content: { values } }: GivenBlock): void {
  for (const key of SHORT_FORMS) {
    const given = values.get(key)?.value;
    if (typeof given === 'string') Object.assign(document, { Operand: key, RTarget: given });
  }
  for (const key of SHORT_TARGET_FORMS) {
    const given = values.get(key)?.value;
    if (typeof given === 'string') Object.assign(document, { Operand: key, LTarget: given });
  }
  const distinctHosts = values.get('distinct_hosts')?.value;
  if (typeof distinctHosts === 'boolean')
    Object.assign(document, { Operand: 'distinct_hosts', RTarget: `${distinctHosts}` });
  document['Operand'] ||= '=';
}

/** Static ports are reserved; all others are dynamic. */
function sortPorts(network: BlockDocument): void {
  const ports = (network['ReservedPorts'] ?? []) as readonly { readonly Value: number }[];
  const orNull = <T>(items: readonly T[]): readonly T[] | null => (items.length === 0 ? null : items);
  network['ReservedPorts'] = orNull(ports.filter(({ Value }) => Value > 0));
  network['DynamicPorts'] = orNull(ports.filter(({ Value }) => Value <= 0));
}

function completeGroup(group: BlockDocument, { content }: GivenBlock, report: Report): void {
  const scaling = group['Scaling'] as BlockDocument | null;
  if (scaling === null) return;
  scaling['Type'] ||= 'horizontal';
  if (scaling['Type'] === 'horizontal') return;
  const given = content.blocks.find(({ type }) => type === 'scaling')?.content.values.get('type');
  if (given === undefined) return;
  const detail = `task group scaling policy had invalid type: ${JSON.stringify(scaling['Type'])}`;
  report(given.valueSpan, 'Invalid group scaling type', detail);
}

function completeTask(task: BlockDocument, { content }: GivenBlock, report: Report): void {
  const identities = (task['Identities'] ?? []) as readonly { readonly Name: string }[];
  const isDefault = ({ Name }: { readonly Name: string }): boolean => Name === '' || Name === DEFAULT_IDENTITY;
  const first = identities.find(isDefault);
  const others = identities.filter((identity) => identity !== first);
  task['Identity'] = first ?? null;
  task['Identities'] = identities.length === 0 ? null : others;
  for (const { type, labels, labelSpans, span } of content.blocks) {
    const [label = ''] = labels;
    if (type === 'scaling' && !/^(cpu|mem)$/i.test(label)) {
      report(labelSpans[0] ?? span, 'Invalid scaling policy name', 'scaling policy name must be "cpu" or "mem"');
    }
  }
  for (const policy of (task['ScalingPolicies'] ?? []) as readonly BlockDocument[]) {
    policy['Type'] = `vertical_${String(policy['Type']).toLowerCase()}`;
  }
}
