import type { CurrentUsage } from './use-usage.js';

/** For a cell of a table; about 9 rem wide. */
export function UsageBar(_: { readonly of: CurrentUsage | undefined; readonly resource: 'CPU' | 'Memory' }) {
  return null;
}
