import type { LucideIcon } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { compareCells } from './cell-order.js';
import { Empty } from './empty.js';

export interface Column<T> {
  readonly name: string;
  readonly show: (row: T) => ComponentChildren;
  /** Value by which the rows are sorted; without it, they are not. */
  readonly by?: (row: T) => string | number;
  /** Whether it contains numbers, which are aligned on the right. */
  readonly isNumber?: boolean;
  /** Whether it contains sentences, which wrap. */
  readonly isProse?: boolean;
  /** Whether phones omit it. */
  readonly isMinor?: boolean;
}

interface TableProps<T> {
  /** What the table lists, for screen readers. */
  readonly caption: string;
  readonly columns: readonly Column<T>[];
  readonly rows: readonly T[];
  readonly keyOf: (row: T) => string;
  /** Shown instead of an empty table. */
  readonly nothing: ComponentChildren;
  /** More for an empty table: an icon, and how to get a first row. */
  readonly icon?: LucideIcon;
  readonly hint?: ComponentChildren;
}

/** Long tables render only the visible rows. All rows then have the same height, in pixels. */
const ROW_HEIGHT = 37;
const MAX_PLAIN = 200;
const VISIBLE = 40;

/** A table that sorts by a column when its header is clicked. */
export function DataTable<T>({ caption, columns, rows, keyOf, nothing, icon, hint }: TableProps<T>) {
  const [order, setOrder] = useState<{ readonly name: string; readonly isReversed: boolean }>();
  const [first, setFirst] = useState(0);
  if (rows.length === 0) {
    return (
      <Empty icon={icon} title={nothing}>
        {hint}
      </Empty>
    );
  }
  const by = columns.find(({ name }) => name === order?.name)?.by;
  const sorted =
    by === undefined ? rows : rows.toSorted((a, b) => compareCells(by(a), by(b)) * (order?.isReversed ? -1 : 1));
  const isLong = rows.length > MAX_PLAIN;
  const from = isLong ? Math.min(first, Math.max(0, rows.length - VISIBLE)) : 0;
  const shown = isLong ? sorted.slice(from, from + VISIBLE) : sorted;
  const space = (count: number) =>
    count <= 0 ? null : (
      <tr aria-hidden="true">
        <td class="space" colSpan={columns.length} height={count * ROW_HEIGHT} />
      </tr>
    );
  return (
    <div
      class={isLong ? 'table long' : 'table'}
      // Without a mouse, only what has the focus can be scrolled.
      tabIndex={0}
      role="group"
      aria-label={caption}
      onScroll={({ currentTarget }) => setFirst(Math.max(0, Math.floor(currentTarget.scrollTop / ROW_HEIGHT) - 5))}
    >
      <table aria-rowcount={rows.length + 1}>
        <caption class="unseen">{caption}</caption>
        <thead>
          <tr>
            {columns.map(({ name, by: value, isNumber }) => {
              const isChosen = order?.name === name;
              const direction = order?.isReversed ? 'descending' : 'ascending';
              return (
                <th
                  key={name}
                  scope="col"
                  class={isNumber ? 'number' : ''}
                  aria-sort={isChosen ? direction : undefined}
                >
                  {value === undefined ? (
                    name
                  ) : (
                    <button onClick={() => setOrder({ name, isReversed: isChosen && !order.isReversed })}>
                      {name}
                    </button>
                  )}
                </th>
              );
            })}
          </tr>
        </thead>
        <tbody>
          {space(from)}
          {shown.map((row, index) => (
            <tr key={keyOf(row)} aria-rowindex={from + index + 2}>
              {columns.map((column) => (
                <td key={column.name} class={classOf(column)} data-name={column.name}>
                  {column.show(row)}
                </td>
              ))}
            </tr>
          ))}
          {space(rows.length - from - shown.length)}
        </tbody>
      </table>
    </div>
  );
}

const classOf = <T,>({ isNumber, isProse, isMinor }: Column<T>): string =>
  [isNumber && 'number', isProse && 'prose', isMinor && 'minor'].filter(Boolean).join(' ');
