import { counted } from '../../data/units.js';
import type { RegionSummary } from './server-rows.js';

interface FigureProps {
  readonly name: string;
  readonly value: string;
  readonly note: string;
}

const Figure = ({ name, value, note }: FigureProps) => (
  <div>
    <dt>{name}</dt>
    <dd title={value}>{value}</dd>
    <dd>{note}</dd>
  </div>
);

function toleranceNote({ tolerance, working, needed, total }: RegionSummary): string {
  if (working < needed) return `${counted(needed - working, 'more server')} must be started.`;
  if (tolerance === undefined) return 'Only a leader can tell.';
  if (tolerance > 0) return `${counted(tolerance, 'server')} may fail without an outage.`;
  return total === 1 ? 'A single server has no standby.' : 'Another failure causes an outage.';
}

/** @param leader - its name and address, if there is one */
export function QuorumSummary({
  summary,
  leader,
}: {
  readonly summary: RegionSummary;
  readonly leader: { readonly name: string; readonly address: string } | undefined;
}) {
  const { working, total, needed, expected, tolerance, status } = summary;
  const isUnknown = status === 'unknown';
  return (
    <section aria-label="Quorum">
      <dl class="quorum">
        <Figure
          name={tolerance === undefined ? 'Alive servers' : 'Healthy servers'}
          value={`${working} of ${total}`}
          note={`The quorum is ${counted(needed, 'server')}.${total < expected ? ` ${expected} are expected.` : ''}`}
        />
        <Figure name="Failure tolerance" value={String(tolerance ?? '–')} note={toleranceNote(summary)} />
        <Figure
          name="Leader"
          value={leader?.name ?? (isUnknown ? '–' : 'None')}
          note={leader?.address ?? (isUnknown ? '' : 'Nothing is scheduled.')}
        />
      </dl>
    </section>
  );
}
