import { CircleAlert, CircleCheck, Info, TriangleAlert, type LucideIcon } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import type { Tone } from './label.js';

export const TONE_ICONS: Readonly<Record<Tone, LucideIcon>> = {
  success: CircleCheck,
  info: Info,
  warning: TriangleAlert,
  danger: CircleAlert,
  neutral: Info,
};

interface CalloutProps {
  readonly tone: Tone;
  readonly title: ComponentChildren;
  /** Whether screen readers announce it at once. */
  readonly isAlert?: boolean;
  readonly children?: ComponentChildren;
}

/** A state that the user should see first, with its cause. */
export function Callout({ tone, title, isAlert = false, children }: CalloutProps) {
  const Icon = TONE_ICONS[tone];
  return (
    <div class={`callout tone-${tone}`} role={isAlert ? 'alert' : undefined}>
      <Icon />
      <div>
        <strong>{title}</strong>
        {children}
      </div>
    </div>
  );
}
