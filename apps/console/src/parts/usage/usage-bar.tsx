import { describeAmounts, formatAmount, type Resource } from './amounts.js';
import type { CurrentUsage } from './use-usage.js';

/** The share of the total from which usage needs attention. */
const NEARLY_FULL = 0.9;

/** Used and reserved against the total, and the used amount. For a cell of a table; about 9 rem wide. */
export function UsageBar({ of, resource }: { readonly of: CurrentUsage | undefined; readonly resource: Resource }) {
  const { Used, Reserved, Total } = of?.[resource] ?? { Used: null, Reserved: null, Total: null };
  const text = describeAmounts(resource, { Used, Reserved, Total }, of?.Namespace === undefined ? 'total' : 'limit');
  const whole = Math.max(Total ?? 0, Reserved ?? 0, Used ?? 0);
  const part = (kind: string, amount: number | null) =>
    amount === null || amount === 0 ? null : <i class={kind} style={{ width: `${(100 * amount) / whole}%` }} />;
  const isNearlyFull = Used !== null && Total !== null && Total > 0 && Used >= Total * NEARLY_FULL;
  return (
    <span class={isNearlyFull ? 'usage-bar full' : 'usage-bar'} role="img" aria-label={text} title={text}>
      <span class={whole === 0 ? 'track none' : 'track'}>
        {part('reserved', Reserved)}
        {part('used', Used)}
      </span>
      {Used === null ? <span class="quiet">&ndash;</span> : formatAmount(resource, Used)}
    </span>
  );
}

/** What the colours of the bars mean. */
export function UsageKey() {
  return (
    <ul class="usage-legend usage-key" aria-hidden="true">
      <li class="used">used</li>
      <li class="reserved">reserved</li>
    </ul>
  );
}
