import type { LucideIcon } from 'lucide-preact';
import type { Tone } from '../label.js';

/** The groups of results. Among equally good matches, an earlier one comes first. */
export const KINDS = [
  'Recent',
  'This page',
  'Pages',
  'Actions',
  'Jobs',
  'Nodes',
  'Servers',
  'Services',
  'Allocations',
  'Task groups',
  'Tasks',
  'Deployments',
  'Evaluations',
  'Variables',
  'Volumes',
  'CSI plugins',
  'Namespaces',
  'Node pools',
  'Policies',
  'Roles',
  'Tokens',
  'Auth methods',
] as const;

export type Kind = (typeof KINDS)[number];

/** Something that the palette finds. */
export interface Item {
  readonly kind: Kind;
  readonly title: string;
  /** What tells it from others with its title. */
  readonly details?: readonly string[];
  /** Other names that it is found by. */
  readonly aliases?: readonly string[];
  /** IDs and addresses, of which only the beginning matches. */
  readonly ids?: readonly string[];
  readonly status?: { readonly text: string; readonly tone?: Tone } | undefined;
  /** When it was created, Unix milliseconds. */
  readonly at?: number;
  /** Whether it is over, and so comes after equally good matches. */
  readonly isPast?: boolean;
  /** Default: that of its kind. */
  readonly icon?: LucideIcon;
  /** A path of the console. */
  readonly href?: string;
  /** A button in the header of that page, which is then pressed. It must ask for a confirmation. */
  readonly button?: string;
  /** What it does, if it has no path. */
  readonly run?: () => void;
  readonly isDestructive?: boolean;
  readonly keys?: readonly string[] | undefined;
}

/** Identifies an item from one search to the next. */
export const keyOf = ({ kind, title, href, details }: Item): string => JSON.stringify([kind, title, href, details]);
