import type { AllocationListStub, DesiredUpdates, Evaluation } from '@steppe/api';
import { goQuote, type FlagTable } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { placementFailures } from '#workstation';
import { allocTable } from '../alloc/alloc-table.js';
import { displayId, orNone } from '../format/cells.js';
import { formatColumns, formatKeyValues } from '../format/columns.js';
import { section } from '../format/section.js';
import { formatAge, formatTime, timeMs } from '../format/time.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { requireById } from '../shared/id-lookup.js';
import { inNamespace } from '../shared/in-namespace.js';
import { formatted, OUTPUT_FLAGS } from '../shared/output-formats.js';
import { openUiIfRequested, UI_FLAG } from '../shared/web-ui.js';
import { EvalMonitor } from './eval-monitor.js';
import { evalTable, placementFailed, relatedTable } from './eval-table.js';

const FLAGS = {
  ...CLIENT_FLAGS,
  ...OUTPUT_FLAGS,
  ...UI_FLAG,
  monitor: { kind: 'bool', usage: 'monitor the evaluation until it completes' },
  verbose: { kind: 'bool', usage: 'show all details and full IDs' },
} as const satisfies FlagTable;

export const evalStatus = defineCommand({
  flags: FLAGS,
  takes: '<evaluation id or prefix>',
  help: 'Shows an evaluation: its trigger, its allocations, and the reasons for placement failures.',
  run: async ({ flags, args, io }) => {
    const [prefix] = args;
    if (prefix === undefined) throw new UsageError('This command takes one argument: <evaluation>');
    const client = createCommandClient({ flags, io });
    const isVerbose = flags.verbose === true;
    const found = await withErrorPrefix('Error querying evaluation: ', () =>
      requireById(prefix, {
        list: (start) => client.get('/v1/evaluations', { ...client.anyNamespace, prefix: start }),
        one: 'evaluation',
        many: 'evaluations',
        table: (evals) => evalTable(evals, { isVerbose: true }),
      }),
    );
    await openUiIfRequested({ flags, io }, 'evaluations', found.ID);
    if (flags.monitor === true)
      return new EvalMonitor(client, io, { isVerbose, namespace: found.Namespace }).follow(found.ID);
    const key = { id: found.ID, ...inNamespace(found.Namespace) };
    const [evaluation, allocs] = await withErrorPrefix('Error querying evaluation: ', () =>
      Promise.all([
        client.get('/v1/evaluation/{id}', { ...key, related: true }),
        client.get('/v1/evaluation/{id}/allocations', key),
      ]),
    );
    const shown = { isVerbose, nowMs: Date.now() };
    io.writeOut(formatted(flags, evaluation) ?? `${evalDetails(evaluation, allocs ?? [], shown)}\n`);
    return 0;
  },
});

interface DisplayOptions {
  readonly isVerbose: boolean;
  readonly nowMs: number;
}

function evalDetails(
  evaluation: Evaluation,
  allocs: readonly AllocationListStub[],
  { isVerbose, nowMs }: DisplayOptions,
): string {
  const { ID, Status, StatusDescription = '', NodeID = '', PreviousEval = '', NextEval = '' } = evaluation;
  const { BlockedEval = '', RelatedEvals, FailedTGAllocs, PlanAnnotations } = evaluation;
  const time = (moment: number | undefined): string =>
    orNone(isVerbose ? formatTime(moment) : formatAge(moment, nowMs));
  const id = (text: string): string => orNone(displayId(text, isVerbose));
  const isWaiting = timeMs(evaluation.WaitUntil) !== undefined;
  const basics = formatKeyValues([
    ['ID', displayId(ID, isVerbose)],
    ['Create Time', time(evaluation.CreateTime)],
    ['Modify Time', time(evaluation.ModifyTime)],
    ['Status', Status],
    ['Status Description', StatusDescription === '' ? Status : StatusDescription],
    ['Type', evaluation.Type],
    ['TriggeredBy', evaluation.TriggeredBy],
    ['Job ID', orNone(evaluation.JobID ?? '')],
    ['Namespace', orNone(evaluation.Namespace ?? '')],
    ...(NodeID === '' ? [] : ([['Node ID', NodeID]] as const)),
    ['Priority', `${evaluation.Priority}`],
    ['Placement Failures', placementFailed(evaluation)],
    ...(isWaiting ? ([['Wait Until', formatTime(evaluation.WaitUntil)]] as const) : []),
    ['Previous Eval', id(PreviousEval)],
    ['Next Eval', id(NextEval)],
    ['Blocked Eval', id(BlockedEval)],
  ]);
  const parts = [basics];
  const planned = Object.entries(PlanAnnotations?.DesiredTGUpdates ?? {});
  const failed = Object.entries(FailedTGAllocs ?? {}).toSorted(byName);
  if ((RelatedEvals ?? []).length > 0)
    parts.push(section('Related Evaluations', relatedTable(RelatedEvals ?? [], { isVerbose })));
  if (planned.length > 0) parts.push(section('Plan Annotations', plannedTable(planned.toSorted(byName), isVerbose)));
  const evicted = PlanAnnotations?.PreemptedAllocs ?? [];
  if (evicted.length > 0) {
    const table = allocTable(evicted, { isVerbose, nowMs, of: 'evaluation', withJobs: true });
    parts.push(section('Preempted Allocations', table));
  }
  if (failed.length > 0) {
    const groups = failed.map(([group, metric]) => placementFailures({ [group]: metric }));
    parts.push(section('Failed Placements', groups.join('\n')));
  }
  if (allocs.length > 0)
    parts.push(section('Placed Allocations', allocTable(allocs, { isVerbose, nowMs, of: 'evaluation' })));
  if (failed.length > 0 && BlockedEval !== '')
    parts.push(`Evaluation ${goQuote(id(BlockedEval))} waiting for additional capacity to place remainder`);
  return parts.join('\n\n');
}

const byName = ([a]: readonly [string, unknown], [b]: readonly [string, unknown]): number => (a < b ? -1 : 1);

/** Columns of planned changes and their fields. The first ones are always shown, the others if there are any. */
const PLANNED = [
  ['Ignore', 'Ignore'],
  ['Place', 'Place'],
  ['Stop', 'Stop'],
  ['InPlace', 'InPlaceUpdate'],
  ['Destructive', 'DestructiveUpdate'],
  ['Migrate', 'Migrate'],
  ['Canary', 'Canary'],
  ['Preemptions', 'Preemptions'],
  ['Reschedule Now', 'RescheduleNow'],
  ['Reschedule Later', 'RescheduleLater'],
  ['Disconnect', 'Disconnect'],
  ['Reconnect', 'Reconnect'],
] as const;
const ALWAYS_SHOWN = 5;

/** Numbers of planned changes by group. */
function plannedTable(
  planned: readonly (readonly [group: string, counts: DesiredUpdates])[],
  isVerbose: boolean,
): string {
  const columns = PLANNED.filter(
    ([, field], n) => n < ALWAYS_SHOWN || isVerbose || planned.some(([, counts]) => (counts[field] ?? 0) > 0),
  );
  return formatColumns([
    ['Task Group', ...columns.map(([title]) => title)],
    ...planned.map(([group, counts]) => [group, ...columns.map(([, field]) => `${counts[field] ?? 0}`)]),
  ]);
}
