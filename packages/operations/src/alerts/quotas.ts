// The state has room for a few hundred alerts. Quotas keep one namespace from taking the room of the others.
import { groupBy } from '@steppe/values/internal';
import { roundRobin } from '../round-robin.js';
import { MAX_TRACKED_ALERTS } from './alert-state.js';
import { digest, type Alert, type TrackedAlert } from './alert.js';

/**
 * The quota of each owner shrinks as the state fills. The second tier keeps room for owners with few alerts, and the
 * room beyond it is reserved for overflow alerts.
 */
const TIERS = [
  { belowTotal: 200, perOwner: 120 },
  { belowTotal: 260, perOwner: 10 },
] as const;
/** A series is tracked for days, so its owner has a smaller quota. */
const MAX_SERIES = 10;
/** The last slot is reserved for the overflow alert of the whole region. */
const MAX_WITH_OVERFLOWS = MAX_TRACKED_ALERTS - 1;

const quotaAt = (total: number): number => TIERS.find(({ belowTotal }) => total < belowTotal)?.perOwner ?? 0;
const ownerOf = ({ owner }: Pick<Alert, 'owner'>): string => owner;

/** Replaces the new alerts that exceed the quota of their owner with one overflow alert, which counts them. */
export function applyQuotas(active: readonly TrackedAlert[], alerts: readonly Alert[]): readonly Alert[] {
  const ids = new Set(active.map(({ id }) => id));
  const counts = new Map(Array.from(groupBy(active, ownerOf), ([owner, group]) => [owner, group.length]));
  const admitted: Alert[] = [];

  const excess: Alert[] = [];
  for (const alert of roundRobin(alerts, ownerOf)) {
    if (!ids.has(alert.id)) {
      const owner = digest(alert.owner);
      const count = counts.get(owner) ?? 0;
      if (count >= Math.min(quotaAt(ids.size), alert.series ? MAX_SERIES : Infinity)) {
        excess.push(alert);
        continue;
      }
      counts.set(owner, count + 1);
      ids.add(alert.id);
    }
    admitted.push(alert);
  }

  const unlisted: Alert[] = [];
  for (const [owner, group] of groupBy(excess, ownerOf)) {
    const overflow = overflowAlert(owner, group);
    if (ids.size < MAX_WITH_OVERFLOWS) ids.add(overflow.id);
    (ids.has(overflow.id) ? admitted : unlisted).push(overflow);
  }
  const [first, ...others] = unlisted;
  return first === undefined ? admitted : [...admitted, overflowAlert('the region', [first, ...others])];
}

function overflowAlert(owner: string, alerts: readonly [Alert, ...Alert[]]): Alert {
  const [first] = alerts;
  const latest = alerts.reduce((a, b) => ((b.series?.lastMs ?? 0) > (a.series?.lastMs ?? 0) ? b : a));
  return {
    id: digest('more', owner),
    owner,
    check: first.check,
    severity: alerts.some(({ severity }) => severity === 'critical') ? 'critical' : 'warning',
    holdMs: alerts.reduce((shortest, { holdMs }) => Math.min(shortest, holdMs), Infinity),
    subject: `more findings of ${owner}`,
    cause: `There are too many to follow one by one. These are ${alerts.length}, such as ${latest.subject}`,
    series:
      alerts.every(({ series }) => series) && latest.series ? { ...latest.series, coveredBy: undefined } : undefined,
    remedy: '`steppe doctor -json` lists all.',
  };
}
