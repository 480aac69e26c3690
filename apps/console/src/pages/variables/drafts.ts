import { onSession } from '../../data/session.js';
import type { Items, Written } from './items.js';

/** Changes of a variable that are not saved yet. */
export interface Draft {
  readonly written: Written;
  /** The items when the user began, and their index; 0 if there was no such variable. */
  readonly items: Items;
  readonly index: number;
}

/** Drafts by address, so that following a link does not lose one. They hold secrets, so they stay in memory. */
const drafts = new Map<string, Draft>();
onSession(() => drafts.clear());

export const draftAt = (address: string): Draft | undefined => drafts.get(address);
export const keepDraft = (address: string, draft: Draft): void => void drafts.set(address, draft);
export const dropDraft = (address: string): void => void drafts.delete(address);
