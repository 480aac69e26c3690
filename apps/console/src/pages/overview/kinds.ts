import { Boxes, Cpu, Server, type LucideIcon } from 'lucide-preact';
import { NEEDS_ATTENTION } from './job-problems.js';
import type { Kind } from './problem.js';

interface KindOfObject {
  readonly title: string;
  readonly icon: LucideIcon;
  /** The list that has all its problems. */
  readonly problemsHref: string;
  /** The list of those with a status. */
  readonly hrefOf: (status: string) => string;
}

export const KINDS: Readonly<Record<Kind, KindOfObject>> = {
  job: {
    title: 'Jobs',
    icon: Boxes,
    problemsHref: `/jobs?health=${encodeURIComponent(NEEDS_ATTENTION)}`,
    hrefOf: (status) => `/jobs?health=${status}`,
  },
  node: {
    title: 'Nodes',
    icon: Cpu,
    problemsHref: '/clients',
    hrefOf: (status) => (status === 'unhealthy' ? '/clients' : `/clients?status=${status}`),
  },
  server: { title: 'Servers', icon: Server, problemsHref: '/servers', hrefOf: () => '/servers' },
};

export const ALL_KINDS: readonly Kind[] = ['job', 'node', 'server'];
