interface TrendProps {
  readonly name: string;
  readonly values: readonly number[];
  /** The upper limit, such as a job's reservation. */
  readonly limit?: number;
  /** Formats a value for display. */
  readonly format: (value: number) => string;
}

const WIDTH = 240;
const HEIGHT = 48;

/** A sparkline of the latest values, labelled with the last one. */
export function Trend({ name, values, limit, format }: TrendProps) {
  const most = Math.max(...values, Number.EPSILON);
  // A single value is a line as well.
  const drawn = values.length === 1 ? [...values, ...values] : values;
  const step = WIDTH / Math.max(1, drawn.length - 1);
  const points = drawn.map(
    (value, index) => `${(index * step).toFixed(1)},${(HEIGHT - (value / most) * (HEIGHT - 4)).toFixed(1)}`,
  );
  const last = format(values.at(-1) ?? 0);
  return (
    <figure class="trend">
      <figcaption>
        {name}: <strong>{last}</strong>
        {limit === undefined ? '' : ` of ${format(limit)}`}
      </figcaption>
      <svg
        viewBox={`0 0 ${WIDTH} ${HEIGHT}`}
        preserveAspectRatio="none"
        role="img"
        aria-label={`${name}, now ${last}, at most ${format(Math.max(...values, 0))}`}
      >
        <polyline points={points.join(' ')} />
      </svg>
    </figure>
  );
}
