import { formatAmount, type Amounts, type Resource, type TotalName } from './amounts.js';

interface LegendProps {
  readonly resource: Resource;
  readonly amounts: Amounts;
  readonly totalName: TotalName;
}

/** The series of a chart, each with its colour and its value. */
export function Legend({ resource, amounts: { Used, Reserved, Total }, totalName }: LegendProps) {
  const entry = (kind: string, name: string, amount: number | null) =>
    amount === null ? null : (
      <li class={kind}>
        <strong>{formatAmount(resource, amount)}</strong> {name}
      </li>
    );
  return (
    <ul class="usage-legend">
      {entry('used', 'used', Used) ?? <li class="used">usage unknown</li>}
      {entry('reserved', 'reserved', Reserved)}
      {entry('total', totalName, Total)}
    </ul>
  );
}
