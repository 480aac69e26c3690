import { formatBytes, formatMhz } from '../../data/units.js';

/** CPU is in MHz, memory in bytes. */
export type Resource = 'CPU' | 'Memory';

/** Amounts at one time; `null` if unknown, or if there is no limit. */
export interface Amounts {
  readonly Used: number | null;
  readonly Reserved: number | null;
  readonly Total: number | null;
}

/** Nodes have a total; jobs and allocations have a limit. */
export type TotalName = 'total' | 'limit';

const MHZ_PER_THZ = 1e6;

/** An amount with its unit, and a decimal only where it matters. */
export function formatAmount(resource: Resource, amount: number): string {
  const cpu = amount < MHZ_PER_THZ ? formatMhz(amount) : `${(amount / MHZ_PER_THZ).toFixed(1)} THz`;
  const [number = '', unit = ''] = (resource === 'CPU' ? cpu : formatBytes(amount)).split(' ');
  return `${Number(number) < 100 ? Number(number) : Math.round(Number(number))} ${unit}`;
}

/** Such as "1.2 GHz used, 4.1 GHz reserved, 21 GHz total". */
export function describeAmounts(resource: Resource, { Used, Reserved, Total }: Amounts, totalName: TotalName): string {
  return [
    Used === null ? 'usage unknown' : `${formatAmount(resource, Used)} used`,
    ...(Reserved === null ? [] : [`${formatAmount(resource, Reserved)} reserved`]),
    ...(Total === null ? [] : [`${formatAmount(resource, Total)} ${totalName}`]),
  ].join(', ');
}
