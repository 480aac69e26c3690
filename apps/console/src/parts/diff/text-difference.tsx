import { useEffect, useState } from 'preact/hooks';
import { counted } from '../../data/units.js';
import { Loading } from '../loading.js';
import type { DiffLine, Hunk } from './line-diff.js';

/** Lines that are shown at first, and that each click adds. */
const STEP = 200;
/** Characters that are shown before, of and after the change in a line. */
const MAX_PART = 1_000;
const SIGNS: Readonly<Record<DiffLine['type'], string>> = { kept: '', added: '+', deleted: '-' };

/** Invisible characters are spelled out, because they may be all that has changed. */
const visible = (text: string): string =>
  text.replace(/(?!\t)[\p{Cc}\p{Bidi_Control}]/gu, (mark) => `\\u${mark.charCodeAt(0).toString(16).padStart(4, '0')}`);
const startOf = (text: string): string => visible(text.length > MAX_PART ? `${text.slice(0, MAX_PART)}…` : text);
const endOf = (text: string): string => visible(text.length > MAX_PART ? `…${text.slice(-MAX_PART)}` : text);

function Row({ of: { type, text, before, after, changed } }: { readonly of: DiffLine }) {
  return (
    <div class={`diff-line ${type}`}>
      <span aria-hidden="true">{before}</span>
      <span aria-hidden="true">{after}</span>
      <span aria-hidden="true">{SIGNS[type]}</span>
      {type === 'kept' ? null : <span class="unseen">{type} </span>}
      {changed === undefined ? (
        <code>{startOf(text)}</code>
      ) : (
        <code>
          {endOf(text.slice(0, changed[0]))}
          <mark>{startOf(text.slice(...changed))}</mark>
          {startOf(text.slice(changed[1]))}
        </code>
      )}
    </div>
  );
}

function Hunks({ hunks }: { readonly hunks: readonly Hunk[] }) {
  const [opened, setOpened] = useState<readonly Hunk[]>([]);
  const [limit, setLimit] = useState(STEP);
  const rows = hunks.flatMap<DiffLine | Hunk>((hunk) => (hunk.isFolded && !opened.includes(hunk) ? hunk : hunk.lines));
  const open = (hunk: Hunk): void => {
    setOpened([...opened, hunk]);
    setLimit(limit + Math.min(STEP, hunk.lines.length));
  };
  return (
    <div class="diff-lines">
      {rows.slice(0, limit).map((row) =>
        'lines' in row ? (
          <button key={row.lines[0]?.before} type="button" onClick={() => open(row)}>
            Show {counted(row.lines.length, 'unchanged line')}
          </button>
        ) : (
          <Row key={`${row.before} ${row.after}`} of={row} />
        ),
      )}
      {rows.length > limit ? (
        <button type="button" onClick={() => setLimit(limit + STEP)}>
          Show more ({counted(rows.length - limit, 'line')} left)
        </button>
      ) : null}
    </div>
  );
}

/** The lines in which two texts differ. */
export function TextDifference({ before, after }: { readonly before: string; readonly after: string }) {
  const [hunks, setHunks] = useState<readonly Hunk[] | 'unavailable'>();
  useEffect(() => {
    let isLatest = true;
    setHunks(undefined);
    void import('./line-diff.js').then(
      ({ lineDiff }) => isLatest && setHunks(lineDiff(before, after)),
      () => isLatest && setHunks('unavailable'),
    );
    return () => {
      isLatest = false;
    };
  }, [before, after]);
  if (hunks === undefined) return <Loading />;
  if (hunks === 'unavailable') return <p class="note">The line diff could not be loaded. Reload the page.</p>;
  return <Hunks hunks={hunks} />;
}
