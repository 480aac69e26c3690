import type { FieldDiff, JobDiff, ObjectDiff, TaskDiff, TaskGroupDiff } from '@steppe/domain';
import { goQuote } from '@steppe/values';
import { oneLine } from '@steppe/values/internal';

const MARKS: Readonly<Record<string, string>> = { Added: '+ ', Deleted: '- ', Edited: '+/- ' };

interface DiffOptions {
  /** Whether to show the content of added and removed jobs, groups and tasks; default false. */
  readonly isVerbose?: boolean;
}

/** Differences between two jobs, one line per value. Groups show how many allocations are affected. */
export function formatJobDiff(diff: JobDiff, { isVerbose = false }: DiffOptions = {}): string {
  const { TaskGroups, ...job } = isVerbose ? diff : outlineOf(diff);
  const groups = TaskGroups ?? [];
  const level = { indent: 0, width: widthOf([...partsOf(job), ...groups]) };
  const lines = [`${markOf(job)}Job: ${goQuote(job.ID)}`, ...contentLines(job, level)];
  return [...lines, groups.map((group) => groupLines(group, level).join('\n')).join('\n\n')].join('\n').trimEnd();
}

/** A diff without the content of parts that were added or removed as a whole. */
const outlineOf = (diff: JobDiff): JobDiff => ({
  ...withoutContent(diff),
  TaskGroups: (diff.TaskGroups ?? []).map((group) => ({
    ...withoutContent(group),
    Tasks: (group.Tasks ?? []).map(withoutContent),
  })),
});

const withoutContent = <T extends Marked>(part: T): T =>
  part.Type === 'Added' || part.Type === 'Deleted' ? { ...part, Fields: null, Objects: null } : part;

interface Marked {
  readonly Type: string;
}

/** Indentation of adjacent lines, and the width of their widest mark. */
interface Level {
  readonly indent: number;
  readonly width: number;
}

function groupLines(group: TaskGroupDiff, level: Level): readonly string[] {
  const updates = Object.entries(group.Updates ?? {})
    .filter(([, count]) => count > 0)
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .map(([kind, count]) => `${count} ${kind}`);
  const tasks = group.Tasks ?? [];
  const inner = within(level, group, [...partsOf(group), ...tasks]);
  return [
    marked(level, group, `Task Group: ${goQuote(group.Name)}${inBrackets(updates)}`),
    ...contentLines(group, inner),
    ...tasks.flatMap((task) => taskLines(task, inner)),
  ];
}

const taskLines = (task: TaskDiff, level: Level): readonly string[] => [
  marked(level, task, `Task: ${goQuote(task.Name)}${inBrackets(task.Annotations ?? [])}`),
  ...(task.Type === 'None' ? [] : contentLines(task, within(level, task, partsOf(task)))),
];

type Content = Pick<ObjectDiff, 'Fields' | 'Objects'>;

const partsOf = ({ Fields, Objects }: Content): readonly Marked[] => [...(Fields ?? []), ...(Objects ?? [])];

function contentLines({ Fields, Objects }: Content, level: Level): readonly string[] {
  const fields = Fields ?? [];
  const longest = Math.max(0, ...fields.map(({ Name }) => Name.length));
  return [
    ...fields.map((field) => marked(level, field, fieldText(field, longest))),
    ...(Objects ?? []).flatMap((object) => [
      marked(level, object, `${object.Name} {`),
      ...contentLines(object, within(level, object, partsOf(object))),
      marked(level, { Type: 'None' }, '}'),
    ]),
  ];
}

function fieldText({ Type, Name, Old, New, Annotations }: FieldDiff, longest: number): string {
  const change = Type === 'Edited' ? `${goQuote(Old)} => ${goQuote(New)}` : goQuote(Type === 'Deleted' ? Old : New);
  return `${`${Name}:`.padEnd(longest + 1)} ${change}${inBrackets(Annotations ?? [])}`;
}

const markOf = ({ Type }: Marked): string => MARKS[Type] ?? '';

const widthOf = (parts: readonly Marked[]): number => Math.max(0, ...parts.map((part) => markOf(part).length));

/** The level of nested parts: indented by two columns from the mark of the owner, or from its name if it has no mark. */
const within = ({ indent, width }: Level, owner: Marked, parts: readonly Marked[]): Level => ({
  indent: indent + width - markOf(owner).length + 2,
  width: widthOf(parts),
});

const marked = ({ indent, width }: Level, part: Marked, text: string): string =>
  `${' '.repeat(indent)}${markOf(part).padEnd(width)}${oneLine(text)}`;

const inBrackets = (words: readonly string[]): string => (words.length === 0 ? '' : ` (${words.join(', ')})`);
