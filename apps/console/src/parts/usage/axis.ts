import type { Resource } from './amounts.js';
import { peakOf, type Series } from './history.js';

/** The height of an axis when nothing is reserved or limited, so that noise stays flat. */
const LEAST_TOP: Readonly<Record<Resource, number>> = { CPU: 100, Memory: 16 * 2 ** 20 };
const LEAST_SPAN_S = 300;
const MAX_STEPS = 4;
/** Keeps the highest line clear of the edge. */
const HEADROOM = 1.06;

interface ValueAxis {
  readonly top: number;
  readonly ticks: readonly number[];
}

/** An axis from zero to the limit, or else to the reservation. Only usage beyond them extends it. */
export function valueAxis(resource: Resource, { Used, Reserved, Total }: Series): ValueAxis {
  const bound = Math.max(peakOf(Total) ?? 0, peakOf(Reserved) ?? 0) || LEAST_TOP[resource];
  const top = Math.max(bound, peakOf(Used) ?? 0) * HEADROOM;
  const step = roundStep(resource, Math.max(1, top / (MAX_STEPS + 1)));
  return { top, ticks: Array.from({ length: Math.floor(top / step) + 1 }, (_, index) => index * step) };
}

/** The span of the history, so that a young one is not a sliver at the edge of an empty hour. */
export function timeAxis(times: readonly number[]): [start: number, end: number] {
  const [first = 0, end = 0] = [times[0], times.at(-1)];
  return [Math.min(first, end - LEAST_SPAN_S), end];
}

function roundStep(resource: Resource, least: number): number {
  if (resource === 'Memory') return 2 ** Math.ceil(Math.log2(least));
  const power = 10 ** Math.floor(Math.log10(least));
  return power * ([1, 2, 5].find((factor) => factor * power >= least) ?? 10);
}

/** Moves the positions of two labels apart until they do not overlap. They keep their order; if equal, `a` is first. */
export function apart(a: number, b: number, distance: number): readonly [a: number, b: number] {
  const shift = (Math.max(0, distance - Math.abs(a - b)) / 2) * (a <= b ? 1 : -1);
  return [a - shift, b + shift];
}
