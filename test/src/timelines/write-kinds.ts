import type { ChangedRow, RecordedWrite } from './recorded-timeline.js';

/** An event as the API publishes it. */
export interface ApiEvent {
  readonly Topic: string;
  readonly Type: string;
  readonly Key: string;
  readonly Index: number;
  readonly Payload: object;
}

/** What a write did, in words that are the same for a recording and for a replay, such as `PlanResult: place web[0]`. */
export type WriteKind = string;

type Row = Readonly<Record<string, unknown>>;

/** Says which allocation an id means, in a recording and in its replay alike. */
interface NamedAllocation {
  readonly name: string;
  /** How many allocations of the same name came before it. */
  readonly ordinal: number;
}

/** Remembers what earlier writes said about the objects that later ones change. */
class Objects {
  readonly #rows = new Map<string, Row>();
  readonly #allocations = new Map<string, NamedAllocation>();
  readonly #named = new Map<string, string[]>();
  readonly deployments: string[] = [];

  /** @returns the object as it was before, and as it is now */
  change(id: string, changes: Row): { readonly before: Row | undefined; readonly after: Row } {
    const before = this.#rows.get(id);
    const after = { ...before, ...changes };
    this.#rows.set(id, after);
    return { before, after };
  }

  addAllocation(id: string, name: string): void {
    const ids = this.#named.get(name) ?? [];
    this.#named.set(name, ids);
    this.#allocations.set(id, { name, ordinal: ids.length });
    ids.push(id);
  }

  allocation(id: string): NamedAllocation | undefined {
    return this.#allocations.get(id);
  }

  idOf({ name, ordinal }: NamedAllocation): string | undefined {
    return this.#named.get(name)?.[ordinal];
  }
}

export interface WriteLogOptions {
  /**
   * Leaves out evaluations, whose number depends on when nodes report, and the types of events, because a busy server
   * commits several writes together.
   */
  readonly isCoarse: boolean;
}

/** Tells what a series of writes did. Reports of nodes count only if they led to an evaluation. */
export class WriteLog {
  readonly kinds: WriteKind[] = [];
  readonly objects = new Objects();
  readonly #isCoarse: boolean;

  constructor({ isCoarse }: WriteLogOptions) {
    this.#isCoarse = isCoarse;
  }

  addRecorded(writes: readonly RecordedWrite[]): void {
    for (const write of whole(writes)) this.#add(write);
  }

  /** Adds the events of one commit. */
  addEvents(events: readonly ApiEvent[]): void {
    const types = this.#isCoarse ? [undefined] : new Set(events.map(({ Type }) => Type));
    for (const type of types) {
      const rows = (topic: string) =>
        events
          .filter(({ Topic, Type }) => Topic === topic && (type === undefined || Type === type))
          .map(({ Payload }) => (Payload as Readonly<Record<string, Row>>)[topic] as Row);
      const write = {
        event: type ?? '',
        jobs: rows('Job').map((row) => ({ ...row, id: `job ${String(row['ID'])}` })),
        evaluations: rows('Evaluation').map(withId),
        deployments: rows('Deployment').map(withId),
        allocations: rows('Allocation').map(allocationRow),
      };
      this.#add(write);
    }
  }

  #add(write: RecordedWrite): void {
    const all = this.#linesOf(write);
    const lines = this.#isCoarse ? withoutEvaluations(all) : all;
    if (lines.length > 0) this.kinds.push((this.#isCoarse ? '' : `${write.event}: `) + lines.toSorted().join(', '));
  }

  #linesOf({
    event,
    jobs = [],
    evaluations = [],
    deployments = [],
    allocations = [],
  }: RecordedWrite): readonly string[] {
    const isReport = event === 'AllocationUpdated';
    return [
      ...jobs.flatMap((row) => this.#jobLine(row)),
      ...evaluations.flatMap((row) => this.#evaluationLine(row)),
      ...deployments.flatMap((row) => this.#deploymentLine(row)),
      ...allocations.flatMap((row) => {
        const lines = this.#allocationLines(row);
        return isReport ? [] : lines;
      }),
    ];
  }

  #jobLine(row: ChangedRow): readonly string[] {
    const { before, after } = this.objects.change(row.id, row);
    const version = (each: Row | undefined): number => Number(each?.['Version'] ?? 0);
    return before === undefined || version(before) !== version(after) ? [`job version ${version(after)}`] : [];
  }

  #evaluationLine(row: ChangedRow): readonly string[] {
    const { before, after } = this.objects.change(row.id, row);
    const [trigger, status] = [String(after['TriggeredBy']), String(after['Status'])];
    if (before === undefined) return [`new evaluation ${trigger}${status === 'pending' ? '' : ` ${status}`}`];
    return before['Status'] === status ? [] : [`evaluation ${trigger} ${status}`];
  }

  #deploymentLine(row: ChangedRow): readonly string[] {
    const { before, after } = this.objects.change(row.id, row);
    if (before === undefined) this.objects.deployments.push(row.id);
    const text = after['StatusDescription'];
    return before?.['StatusDescription'] === text ? [] : [`"${String(text)}"`];
  }

  #allocationLines(row: ChangedRow): readonly string[] {
    const { before, after } = this.objects.change(row.id, row);
    const name = String(after['name']);
    if (before === undefined) {
      this.objects.addAllocation(row.id, name);
      return [`${after['canary'] === true ? 'canary' : 'place'} ${name}`];
    }
    const isNew = (key: string): boolean => before[key] !== after[key];
    if (isNew('DesiredStatus'))
      return [
        `${String(after['DesiredStatus'])} ${name}: ${stringOrEmpty(after['DesiredDescription']).replace(/ ID .*/, '')}`,
      ];
    const lines = [];
    if (isNew('deployment') && after['deployment'] !== undefined) lines.push(`update ${name}`);
    const marks = Object.entries((after['transition'] as Row | undefined) ?? {});
    const earlier = (before['transition'] as Row | undefined) ?? {};
    for (const [mark, isSet] of marks) if (isSet === true && earlier[mark] !== true) lines.push(`mark ${name} ${mark}`);
    return lines;
  }
}

/** The recordings show registrations as two writes, first the job and then its evaluation. */
function whole(writes: readonly RecordedWrite[]): readonly RecordedWrite[] {
  const all: RecordedWrite[] = [];
  for (const write of writes) {
    const before = all.at(-1);
    const isSecondHalf =
      before?.event === write.event &&
      write.event.startsWith('Job') &&
      before.evaluations === undefined &&
      write.evaluations !== undefined;
    if (isSecondHalf) all.splice(-1, 1, { ...before, ...write, jobs: [...(before.jobs ?? []), ...(write.jobs ?? [])] });
    else all.push(write);
  }
  return all;
}

const withId = (row: Row): ChangedRow => ({ ...row, id: String(row['ID']) });

/** An allocation with the names of the recordings. */
function allocationRow(row: Row): ChangedRow {
  const status = row['DeploymentStatus'] as Row | null | undefined;
  return {
    id: String(row['ID']),
    name: shortName(row),
    DesiredStatus: row['DesiredStatus'],
    DesiredDescription: row['DesiredDescription'] ?? '',
    deployment: row['DeploymentID'] || undefined,
    canary: status?.['Canary'] === true,
    transition: row['DesiredTransition'] ?? {},
  };
}

/** The name of an allocation without that of its job: `web[0]`. */
export const shortName = (row: Row): string => String(row['Name']).slice(String(row['JobID']).length + 1);

/** The kinds of a recording as a coarse log has them. */
export const coarseKinds = (kinds: readonly WriteKind[]): readonly WriteKind[] =>
  kinds
    .map((kind) => withoutEvaluations(kind.slice(kind.indexOf(': ') + 2).split(', ')).join(', '))
    .filter((kind) => kind !== '');

const withoutEvaluations = (lines: readonly string[]): readonly string[] =>
  lines.filter((line) => !/^(new )?evaluation /.test(line));

/** A text of the API; empty if it is missing. */
export const stringOrEmpty = (value: unknown): string => (typeof value === 'string' ? value : '');
