import type { ComponentChildren } from 'preact';
import { useId } from 'preact/hooks';

interface CardProps {
  readonly title: string;
  /** Controls beside the title. */
  readonly actions?: ComponentChildren;
  /** Whether it spans all columns of `.cards`. */
  readonly isWide?: boolean;
  /** A `DataTable` or a `ul.rows` among them reaches the edges. */
  readonly children: ComponentChildren;
}

/** A region of a page. */
export function Card({ title, actions, isWide = false, children }: CardProps) {
  const id = useId();
  return (
    <section class={isWide ? 'wide' : undefined} aria-labelledby={id}>
      <div class="card-head">
        <h2 id={id}>{title}</h2>
        {actions === undefined ? null : <div class="actions">{actions}</div>}
      </div>
      {children}
    </section>
  );
}
