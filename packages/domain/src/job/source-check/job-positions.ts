import { parseBody, SourceText, type Block, type Body, type Hcl1Value, type Position } from '@steppe/hcl';
import { parseJsonDocument } from '@steppe/hcl/internal';
import { goQuote } from '@steppe/values';
import type { Job } from '../job.js';

/** Finds the parts of a job in its source. */
export interface JobPositions {
  /** The position of a task or group, or else of the nearest part around it. */
  ofPart(part: JobPart): Position | undefined;
}

interface Named {
  readonly name: string;
  readonly index: number;
}

interface JobPart {
  readonly group?: Named | undefined;
  readonly task?: Named | undefined;
}

/** The group and the task that a message of the validation names. */
export function partNamedIn(message: string, job: Job): JobPart {
  const find = (items: readonly { readonly name: string }[], forms: (name: string) => string[]): Named | undefined => {
    const index = items.findIndex(({ name }) => forms(name).some((form) => message.includes(form)));
    return index === -1 ? undefined : { name: items[index]?.name ?? '', index };
  };
  const quoted = (kind: string, name: string): string[] =>
    [kind, kind.toLowerCase()].map((each) => `${each} ${goQuote(name)}`);
  const group = find(job.taskGroups, (name) => [`Task group ${name} validation`, ...quoted('Group', name)]);
  const tasks = job.taskGroups[group?.index ?? -1]?.tasks ?? [];
  return { group, task: find(tasks, (name) => [`Task ${name} validation`, ...quoted('Task', name)]) };
}

/** Positions in a job file in HCL. Blocks that `dynamic` generates have none. */
export function hclPositions(text: string): JobPositions {
  const source = new SourceText('', text);
  let body: Body | undefined;
  const child = (parent: Block | undefined, type: string, part: Named | undefined): Block | undefined =>
    part && parent?.body.blocks.find((block) => block.type === type && block.labels[0]?.text === part.name);
  return {
    ofPart: ({ group, task }) => {
      body ??= parseBody(source).body;
      const job = body.blocks.find(({ type }) => type === 'job');
      // A task outside of a group gets a group with its own name.
      const outer = child(job, 'group', group) ?? child(job, 'task', group);
      const block = child(outer, 'task', task) ?? outer ?? job;
      return block && source.position(block.start);
    },
  };
}

/** Positions in JSON: that of the API, or the JSON form of HCL. */
export class JsonPositions implements JobPositions {
  readonly #text: string;
  #root: Hcl1Value | undefined;

  constructor(text: string) {
    this.#text = text;
  }

  ofPart({ group, task }: JobPart): Position | undefined {
    const groupSteps = group === undefined ? [] : ['TaskGroups', `${group.index}`];
    return this.#find([...groupSteps, ...(task === undefined ? [] : ['Tasks', `${task.index}`])]);
  }

  /** @param path - such as `Job.TaskGroups[0].Count` */
  ofPath(path: string): Position | undefined {
    return this.#find(path.match(/[^.[\]]+/g)?.slice(1) ?? []);
  }

  /** Follows the steps from the job as far as they exist. */
  #find(steps: readonly string[]): Position | undefined {
    try {
      this.#root ??= parseJsonDocument(this.#text);
    } catch {
      // This parser has limits of size and depth that `JSON.parse` does not have. A finding is useful without a position.
      this.#root = { kind: 'null', at: { line: 0, column: 0 } };
    }
    let found = stepInto(this.#root, 'Job') ?? { value: this.#root, at: this.#root.at };
    for (const step of steps) {
      const next = stepInto(found.value, step);
      if (next === undefined) break;
      found = next;
    }
    return found.at;
  }
}

function stepInto(value: Hcl1Value, step: string): { readonly value: Hcl1Value; readonly at: Position } | undefined {
  if (value.kind === 'object') return value.entries.findLast(({ key }) => key.toLowerCase() === step.toLowerCase());
  const item = value.kind === 'list' ? value.items[Number(step)] : undefined;
  return item && { value: item, at: item.at };
}
