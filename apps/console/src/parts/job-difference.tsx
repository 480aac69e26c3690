import type { FieldDiff, JobDiff, ObjectDiff, TaskDiff, TaskGroupDiff } from '@steppe/api';
import type { ComponentChildren } from 'preact';
import { TextDifference } from './diff/text-difference.js';

type Change = 'None' | 'Added' | 'Deleted' | 'Edited';
const SIGNS: Readonly<Record<Change, string>> = { None: ' ', Added: '+', Deleted: '-', Edited: '±' };
const WORDS: Readonly<Record<Change, string>> = { None: '', Added: 'added', Deleted: 'deleted', Edited: 'changed' };

/** Names, or suffixes of names, of duration fields. Counts with the same name are smaller than a millisecond. */
const DURATIONS =
  /(Timeout|Deadline|Delay|Duration|Disconnect|After|^Interval|^MinHealthyTime|^Stagger|^Splay|^Grace|^TTL|^Min|^Max)$/;

function Line({ type, children }: { readonly type: Change; readonly children: ComponentChildren }) {
  return (
    <li class={`change ${type.toLowerCase()}`}>
      <span class="sign" aria-hidden="true">
        {SIGNS[type]}
      </span>
      <span class="unseen">{WORDS[type]}</span> {children}
    </li>
  );
}

/** A value as the job file has it: the API counts durations in nanoseconds. */
function written(name: string, value: string): string {
  const seconds = Number(value) / 1e9;
  return DURATIONS.test(name) && seconds >= 1e-3 ? `"${seconds}s"` : JSON.stringify(value);
}

/** Longer values are easier to compare one above the other. */
const MAX_INLINE = 80;
const isText = (value: string): boolean => value.length > MAX_INLINE || value.includes('\n');

function field({ Name, Old, New, Type, Annotations }: FieldDiff) {
  const notes = (Annotations ?? []).map((note) => <em key={note}> ({note})</em>);
  if (isText(Old) || isText(New)) {
    return (
      <Line key={Name} type={Type}>
        {Name}:{notes}
        <TextDifference before={Old} after={New} />
      </Line>
    );
  }
  return (
    <Line key={Name} type={Type}>
      {Name}: {Type === 'Added' ? null : <del>{written(Name, Old)}</del>}
      {Type === 'Edited' ? ' → ' : ''}
      {Type === 'Deleted' ? null : <ins>{written(Name, New)}</ins>}
      {notes}
    </Line>
  );
}

/** What tells a block from others of its kind, such as the destination of a template. */
function labelOf(fields: ObjectDiff['Fields']): string {
  const named = fields?.find(({ Name }) => ['DestPath', 'Name', 'Label'].includes(Name));
  const label = named?.New || named?.Old;
  return label ? ` ${JSON.stringify(label.slice(0, MAX_INLINE))}` : '';
}

const object = ({ Name, Type, Fields, Objects }: ObjectDiff, index: number) =>
  Type === 'None' ? null : (
    <Line key={`${Name} ${index}`} type={Type}>
      {Name}
      {labelOf(Fields)}
      <Changes fields={Fields} objects={Objects} />
    </Line>
  );

const task = ({ Name, Type, Fields, Objects, Annotations }: TaskDiff) =>
  Type === 'None' ? null : (
    <Line key={Name} type={Type}>
      Task "{Name}" {Annotations?.length ? <em>({Annotations.join(', ')})</em> : null}
      <Changes fields={Fields} objects={Objects} />
    </Line>
  );

const group = ({ Name, Type, Fields, Objects, Tasks, Updates }: TaskGroupDiff) => {
  const updates = Object.entries(Updates ?? {}).map(([what, count]) => `${count} ${what}`);
  return Type === 'None' && updates.length === 0 ? null : (
    <Line key={Name} type={Type}>
      Group "{Name}" {updates.length === 0 ? null : <em>({updates.join(', ')})</em>}
      <Changes fields={Fields} objects={Objects} />
      <ul>{(Tasks ?? []).map(task)}</ul>
    </Line>
  );
};

function Changes({
  fields,
  objects,
}: {
  readonly fields: readonly FieldDiff[] | null;
  readonly objects: readonly ObjectDiff[] | null;
}) {
  const changed = (fields ?? []).filter(({ Type }) => Type !== 'None');
  if (changed.length === 0 && (objects ?? []).length === 0) return null;
  return (
    <ul>
      {changed.map(field)}
      {(objects ?? []).map(object)}
    </ul>
  );
}

/** What differs between two versions of a job. */
export function JobDifference({ of: diff }: { readonly of: JobDiff | null | undefined }) {
  if (!diff || diff.Type === 'None') return <p class="quiet">No differences.</p>;
  return (
    <div class="difference">
      <Changes fields={diff.Fields} objects={diff.Objects} />
      <ul>{(diff.TaskGroups ?? []).map(group)}</ul>
    </div>
  );
}
