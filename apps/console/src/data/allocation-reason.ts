import type { Allocation } from '@steppe/api';

type Described = Pick<Allocation, 'ClientStatus' | 'ClientDescription' | 'DesiredDescription'>;

/** Why an allocation has its status. The last report of a lost node is stale. */
export function reasonOf({ ClientStatus, ClientDescription, DesiredDescription }: Described): string {
  const isLost = ClientStatus === 'lost' || ClientStatus === 'unknown';
  const reasons = isLost ? [DesiredDescription] : [ClientDescription, DesiredDescription];
  return reasons.find((reason) => (reason ?? '') !== '') ?? '';
}
