import type { GivenBlock } from '@steppe/hcl';
import { JOB_WIRE } from '../job.js';
import { SECRET_WIRE, VAULT_WIRE } from '../secrets.js';
import { TASK_GROUP_WIRE } from '../task-group.js';
import { TASK_WIRE } from '../task.js';
import { BlockDocuments, type BlockDocument, type Report } from './block-documents.js';
import { JOB_COMPLETIONS } from './job-completions.js';

/** Blocks of a job or a group that apply to all of its tasks. */
interface Inherited {
  readonly vault: BlockDocument | undefined;
  /** Innermost first. */
  readonly secrets: readonly BlockDocument[];
}

/** Creates the JSON of a job from its block. */
export function jobDocumentOfBlock(given: GivenBlock, report: Report): BlockDocument {
  const documents = new BlockDocuments(JOB_COMPLETIONS, report);
  const job = documents.of(JOB_WIRE, given);
  const [label = ''] = given.labels;
  job['ID'] ??= label;
  job['Name'] ??= label;
  const ofJob = inheritedOf(given, documents);
  const groups = (job['TaskGroups'] ?? []) as readonly BlockDocument[];
  const groupBlocks = given.content.blocks.filter(({ type }) => type === 'group');
  for (const [index, block] of groupBlocks.entries()) {
    const inherited = nearest(inheritedOf(block, documents), ofJob);
    for (const task of (groups[index]?.['Tasks'] ?? []) as readonly BlockDocument[]) inherit(task, inherited);
  }
  const alone = given.content.blocks.filter(({ type }) => type === 'task');
  const groupsOfTasks = alone.map((block) => {
    const task = documents.of(TASK_WIRE, block, 'Name');
    inherit(task, ofJob);
    return groupOf(task, documents, block);
  });
  if (groupsOfTasks.length > 0) job['TaskGroups'] = [...groupsOfTasks, ...groups];
  return job;
}

function inheritedOf({ content }: GivenBlock, documents: BlockDocuments): Inherited {
  const vault = content.blocks.find(({ type }) => type === 'vault');
  const secrets = content.blocks.filter(({ type }) => type === 'secret');
  return {
    vault: vault && documents.of(VAULT_WIRE, vault),
    secrets: secrets.map((secret) => documents.of(SECRET_WIRE, secret, 'Name')),
  };
}

/** A task that is directly in a job forms a group of its own. */
function groupOf(task: BlockDocument, documents: BlockDocuments, block: GivenBlock): BlockDocument {
  const empty = { ...block, content: { values: new Map(), blocks: [] } };
  return { ...documents.of(TASK_GROUP_WIRE, empty), Name: task['Name'], Tasks: [task] };
}

/**
 * Adds the inherited `vault` block and secrets to a task. The task's own `vault` block takes precedence, and so does
 * the innermost secret of each name. Duplicate names within the task are kept for the checks to report.
 */
function inherit(task: BlockDocument, outer: Inherited): void {
  task['Vault'] ??= outer.vault ?? null;
  const own = (task['Secrets'] ?? []) as readonly BlockDocument[];
  const names = new Set(own.map((secret) => secret['Name']));
  const inherited = outer.secrets.filter(({ Name }) => !names.has(Name) && names.add(Name));
  if (own.length + inherited.length > 0) task['Secrets'] = [...own, ...inherited];
}

/** Combines inherited blocks, inner ones first. */
const nearest = (inner: Inherited, outer: Inherited): Inherited => ({
  vault: inner.vault ?? outer.vault,
  secrets: [...inner.secrets, ...outer.secrets],
});
