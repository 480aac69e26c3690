import type { Item } from './item.js';

interface Selection {
  readonly active: Pick<Item, 'href' | 'button'> | undefined;
  /** Whether the user has moved the selection to it. */
  readonly isPicked: boolean;
  /** Whether it is a command whose whole name the user has typed. */
  readonly isNamed: boolean;
  readonly isSearching: boolean;
  readonly isSlow: boolean;
}

/** Decides what a press of Enter does. @param isTypedAhead - whether it came before the results */
export function enterOutcome(
  { active, isPicked, isNamed, isSearching, isSlow }: Selection,
  isTypedAhead: boolean,
): 'wait' | 'choose' | 'decline' {
  if (active === undefined) return isSearching ? 'wait' : 'decline';
  if (isNamed) return 'choose';
  if (isSearching && !isSlow && !isPicked) return 'wait';
  // A user who has typed ahead has not seen the result, which therefore runs no action that they have not named.
  const isLink = active.href !== undefined && active.button === undefined;
  return isLink || !isTypedAhead ? 'choose' : 'decline';
}
