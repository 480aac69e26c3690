// The node events that explain why a drain waits, or what it costs. `steppe node drain` recognizes them by their
// details.
import type { Allocation } from '@steppe/domain';
import type { Wait } from './drain-plan.js';
import type { NodeEventInput } from './node-events.js';

const shortId = ({ id }: Allocation): string => id.slice(0, 8);
const label = (allocation: Allocation): string => `allocation ${shortId(allocation)} (${allocation.name})`;

const drainEvent = (message: string, details: Readonly<Record<string, string>>): NodeEventInput => ({
  message,
  subsystem: 'Drain',
  details,
});

export const haltEvent = (unhealthy: Allocation): NodeEventInput =>
  drainEvent(`Drain waits because ${label(unhealthy)} is unhealthy; "steppe alloc stop" replaces it`, {
    unhealthy_alloc: unhealthy.id,
  });

/**
 * The event for a drain that waits for a successor. An ordinary wait names no allocation, because one event for each
 * allocation would push all other events out.
 */
export const waitEvent = ({ allocation, isFailing }: Wait): NodeEventInput =>
  isFailing
    ? drainEvent(
        `Drain keeps ${label(allocation)} running because its replacement has not become healthy. It stops at the deadline, or with "steppe alloc stop ${shortId(allocation)}"; "steppe node drain -disable ${allocation.nodeId.slice(0, 8)}" keeps it`,
        { unreplaced_alloc: allocation.id },
      )
    : drainEvent('Drain keeps instances of apps running until their replacements are healthy', {
        waits_for: 'replacements',
      });

export const stopFirstEvent = (allocation: Allocation): NodeEventInput =>
  drainEvent(`Drain stops ${label(allocation)} first, because no replacement could be placed beside it`, {
    unreplaced_alloc: allocation.id,
  });
