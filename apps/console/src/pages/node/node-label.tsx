import { useOutage } from '../../data/use-outage.js';
import { Label } from '../../parts/label.js';
import type { NodeStatus } from './node-status.js';

/** The status of a node. One that may be out of date is never green. */
export function NodeLabel({ of: { status, tone }, isStale }: { readonly of: NodeStatus; readonly isStale: boolean }) {
  const isInDoubt = useOutage() !== undefined || isStale;
  return <Label status={status} tone={isInDoubt && tone === 'success' ? 'neutral' : tone} />;
}
