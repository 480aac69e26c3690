import type { LucideIcon } from 'lucide-preact';
import type { ComponentChildren } from 'preact';

interface EmptyProps {
  readonly icon?: LucideIcon | undefined;
  /** What is missing. */
  readonly title: ComponentChildren;
  /** How to get it: a paragraph, a command or a button. */
  readonly children?: ComponentChildren;
}

/** Shown instead of an empty list. */
export function Empty({ icon: Icon, title, children }: EmptyProps) {
  return (
    <div class="empty">
      {Icon === undefined ? null : <Icon />}
      <p>{children === undefined ? title : <strong>{title}</strong>}</p>
      {children}
    </div>
  );
}
