import { Link } from 'wouter-preact';
import { counted } from '../../data/units.js';
import type { Live } from '../../data/live-query.js';
import { WORST_FIRST } from '../../parts/allocation-status.js';
import { toneOf, type Tone } from '../../parts/label.js';
import { ALL_KINDS, KINDS } from './kinds.js';
import type { Kind } from './problem.js';
import { sumOf, type Counts, type RegionState } from './use-region-state.js';

interface TallyProps {
  readonly kind: Kind;
  readonly live: Live<Counts>;
  readonly isStale: boolean;
  readonly note: string;
}

/** Neither an old value nor a job's plain `running` says that all is well. */
const toneIn = (status: string, isStale: boolean): Tone =>
  toneOf(status) === 'success' && (isStale || status === 'running') ? 'neutral' : toneOf(status);

function Tally({ kind, live: { value, problem }, isStale, note }: TallyProps) {
  const { title, icon: Icon, hrefOf } = KINDS[kind];
  const parts = (value ?? [])
    .map((each) => ({ ...each, tone: toneIn(each.Status, isStale) }))
    .toSorted((a, b) => WORST_FIRST.indexOf(a.tone) - WORST_FIRST.indexOf(b.tone) || a.Status.localeCompare(b.Status));
  const missing = value === undefined ? (problem === undefined ? 'Loading\u2026' : 'Unknown') : 'None';
  return (
    <div class="tally" role="group" aria-label={title}>
      <div class="tally-head">
        <Icon />
        <h2>{title}</h2>
        {value === undefined ? null : <span class="count">{sumOf(value).toLocaleString('en')}</span>}
        <span class="tally-bar" aria-hidden="true">
          {parts.map(({ Status, Count, tone }) => (
            <i key={Status} class={`tone-${tone}`} style={{ flexGrow: Count }} />
          ))}
        </span>
      </div>
      <ul class="plain">
        {parts.map(({ Status, Count, tone }) => (
          <li key={Status}>
            <Link href={hrefOf(Status)} class={`dotted tone-${tone}`}>
              <strong>{Count.toLocaleString('en')}</strong> {Status}
            </Link>
          </li>
        ))}
        {parts.length === 0 ? <li>{missing}</li> : null}
        {note === '' ? null : <li>{note}</li>}
      </ul>
    </div>
  );
}

function toleranceText(failures: number | undefined): string {
  if (failures === undefined) return '';
  return `tolerates ${failures === 0 ? 'no failure' : counted(failures, 'failure')}`;
}

/** How many jobs, nodes and servers are in each state. What the token cannot read is left out. */
export function CountsRow({ of: { counts, failureTolerance, hasOutage } }: { readonly of: RegionState }) {
  const kinds = ALL_KINDS.filter((kind) => counts[kind].status !== 403);
  if (kinds.length === 0) return null;
  return (
    <section class="tallies" aria-label="Counts">
      {kinds.map((kind) => (
        <Tally
          key={kind}
          kind={kind}
          live={counts[kind]}
          isStale={hasOutage || counts[kind].problem !== undefined}
          note={kind === 'server' ? toleranceText(failureTolerance) : ''}
        />
      ))}
    </section>
  );
}
