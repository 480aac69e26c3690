import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { counted } from '../../data/units.js';

interface BoundedProps<T> {
  readonly items: readonly T[];
  /** How many are shown at first, and how many each click adds. */
  readonly step: number;
  readonly noun: string;
  readonly children: (item: T, index: number) => ComponentChildren;
}

/** The first items of a list, and one that shows more. */
export function Bounded<T>({ items, step, noun, children }: BoundedProps<T>) {
  const [limit, setLimit] = useState(step);
  return (
    <>
      {items.slice(0, limit).map(children)}
      {items.length > limit ? (
        <li class="show-more">
          <button onClick={() => setLimit(limit + step)}>Show more ({counted(items.length - limit, noun)} left)</button>
        </li>
      ) : null}
    </>
  );
}
