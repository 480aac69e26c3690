export type UsageSource =
  | { readonly kind: 'region' }
  | { readonly kind: 'node'; readonly id: string }
  | { readonly kind: 'job'; readonly id: string; readonly namespace: string }
  | { readonly kind: 'allocation'; readonly id: string; readonly namespace: string; readonly task?: string };

export function UsageCharts(_: { readonly of: UsageSource }) {
  return null;
}
