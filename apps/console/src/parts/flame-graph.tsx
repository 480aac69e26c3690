import { useState } from 'preact/hooks';
import type { Frame } from './frames.js';

/** Fraction of the width below which a frame is unreadable. */
const NARROW = 0.002;

const percent = (part: number): string => `${(part * 100).toFixed(1)} %`;

interface FlameGraphProps {
  readonly profile: Frame;
  /** An earlier profile. Functions whose share has grown since then are highlighted. */
  readonly before?: Frame;
  /** The quantity that the widths divide. */
  readonly measure: string;
  /** Formats an amount of that quantity. A share alone would hide how little a profile has measured. */
  readonly format: (amount: number) => string;
}

/** Where the time went: each row shows the functions that the row above called. A click zooms in on a function. */
export function FlameGraph({ profile, before, measure, format }: FlameGraphProps) {
  const [wanted, setChosen] = useState<readonly string[]>([]);
  const at = (root: Frame | undefined, path: readonly string[]): Frame | undefined =>
    path.reduce<Frame | undefined>((frame, name) => frame?.called.get(name), root);
  // A newer profile may lack the function on which the user has zoomed in.
  const chosen = at(profile, wanted) === undefined ? [] : wanted;
  const top = at(profile, chosen) ?? profile;
  const draw = (frame: Frame, path: readonly string[]) => {
    const share = frame.count / profile.count;
    const earlier = before === undefined ? undefined : (at(before, path)?.count ?? 0) / Math.max(1, before.count);
    const change = earlier === undefined ? 0 : share - earlier;
    const mood = earlier === undefined ? '' : change > 0.005 ? 'more' : change < -0.005 ? 'less' : 'same';
    const text = `${frame.name}: ${percent(share)} (${format(frame.count)})${earlier === undefined ? '' : `, before ${percent(earlier)}`}`;
    const called = [...frame.called.values()]
      .filter(({ count }) => count / top.count > NARROW)
      .toSorted((a, b) => b.count - a.count);
    return (
      <li key={frame.name} style={{ width: `${(frame.count / top.count) * 100}%` }}>
        <button class={mood} title={text} aria-label={text} onClick={() => setChosen(path)}>
          {frame.name}
        </button>
        {called.length === 0 ? null : (
          <ul style={{ width: `${(top.count / frame.count) * 100}%` }}>
            {called.map((next) => draw(next, [...path, next.name]))}
          </ul>
        )}
      </li>
    );
  };
  return (
    <div class="flames">
      <p class="actions">
        <span class="quiet">
          The width of a function is its share of {measure} ({format(profile.count)} in total); below it are those that
          it calls. Click one to zoom in.
          {before === undefined ? '' : ' Red ones have grown since the previous profile, and blue ones have shrunk.'}
        </span>
        {chosen.length === 0 ? null : <button onClick={() => setChosen([])}>Reset zoom</button>}
      </p>
      {profile.count === 0 ? <p class="quiet">The profile has no samples.</p> : <ul>{draw(top, chosen)}</ul>}
    </div>
  );
}
