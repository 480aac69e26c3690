import type { ConsoleEntry } from '@steppe/api';
import {
  Activity,
  Boxes,
  Braces,
  Cpu,
  ExternalLink,
  FolderTree,
  Grid2x2,
  HardDrive,
  KeyRound,
  LayoutDashboard,
  ListChecks,
  Puzzle,
  Rocket,
  Server,
  Waypoints,
  type LucideIcon,
} from 'lucide-preact';
import type { ComponentType } from 'preact';
import { lazy } from 'preact/compat';
import { useEffect, useRef } from 'preact/hooks';
import { useOutage } from './data/use-outage.js';
import { Jobs } from './pages/jobs.js';
import { Overview } from './pages/overview.js';
import { byShortId } from './parts/by-short-id.js';
import { Callout } from './parts/callout.js';

/** An entry of the navigation, built in or contributed. */
export interface Section {
  readonly group: string;
  readonly title: string;
  readonly icon: LucideIcon;
  /** A path of the console; without a page, the URL of another site. */
  readonly href: string;
  readonly page?: ComponentType;
  /** The key that opens it after `g`. */
  readonly key?: string;
  /** Other names by which the command palette finds it. */
  readonly aliases?: readonly string[];
  /** Its other pages by their address; the first match wins. */
  readonly more?: Readonly<Record<string, ComponentType>>;
}

/** Pages that are loaded lazily. */
const later = (load: () => Promise<ComponentType>) =>
  lazy(async () => ({ default: await load().catch(() => UnloadedPage) }));

const Variables = later(async () => (await import('./pages/variables.js')).Variables);
const Volumes = later(async () => (await import('./pages/volumes.js')).Volumes);
const Extension = later(async () => (await import('./pages/extension.js')).Extension);

/** The paths are those of Nomad's web interface, so that its links work here. */
export const BUILT_IN: readonly Section[] = [
  {
    group: 'Cluster',
    title: 'Overview',
    icon: LayoutDashboard,
    href: '/',
    key: 'o',
    aliases: ['Dashboard', 'Home'],
    page: Overview,
  },
  {
    group: 'Cluster',
    title: 'Nodes',
    icon: Cpu,
    href: '/clients',
    key: 'n',
    aliases: ['Clients'],
    page: later(async () => (await import('./pages/nodes.js')).Nodes),
    more: {
      '/clients/:id': byShortId(
        'node',
        later(async () => (await import('./pages/node.js')).Node),
      ),
    },
  },
  {
    group: 'Cluster',
    title: 'Topology',
    icon: Grid2x2,
    href: '/topology',
    key: 't',
    page: later(async () => (await import('./pages/topology.js')).Topology),
  },
  {
    group: 'Cluster',
    title: 'Servers',
    icon: Server,
    href: '/servers',
    key: 's',
    aliases: ['Quorum', 'Leader'],
    page: later(async () => (await import('./pages/servers.js')).Servers),
  },
  {
    group: 'Cluster',
    title: 'Agent',
    icon: Activity,
    href: '/agent',
    key: 'm',
    aliases: ['Monitor', 'Profile', 'Heap', 'Stalls', 'Configuration'],
    page: later(async () => (await import('./pages/agent.js')).Agent),
  },
  {
    group: 'Work',
    title: 'Apps',
    icon: Rocket,
    href: '/apps',
    aliases: ['Releases'],
    page: later(async () => (await import('./pages/apps.js')).Apps),
    more: {
      '/apps/:id': later(async () => (await import('./pages/app.js')).App),
    },
  },
  {
    group: 'Work',
    title: 'Jobs',
    icon: Boxes,
    href: '/jobs',
    key: 'j',
    page: Jobs,
    more: {
      '/jobs/run': later(async () => (await import('./pages/new-job.js')).NewJob),
      '/jobs/:id': later(async () => (await import('./pages/job.js')).Job),
      '/allocations/:id': byShortId(
        'allocation',
        later(async () => (await import('./pages/allocation.js')).Allocation),
      ),
    },
  },
  {
    group: 'Work',
    title: 'Services',
    icon: Waypoints,
    href: '/services',
    key: 'd',
    aliases: ['Discovery'],
    page: later(async () => (await import('./pages/services.js')).Services),
    more: {
      '/services/:id': later(async () => (await import('./pages/service.js')).Service),
    },
  },
  {
    group: 'Work',
    title: 'Evaluations',
    icon: ListChecks,
    href: '/evaluations',
    key: 'e',
    page: later(async () => (await import('./pages/evaluations.js')).Evaluations),
    more: {
      '/evaluations/:id': byShortId(
        'evaluation',
        later(async () => (await import('./pages/evaluation.js')).Evaluation),
      ),
    },
  },
  {
    group: 'Data',
    title: 'Variables',
    icon: Braces,
    href: '/variables',
    key: 'v',
    aliases: ['Secrets'],
    page: Variables,
    more: {
      '/variables/new': later(async () => (await import('./pages/new-variable.js')).NewVariable),
      '/variables/path/*': Variables,
      '/variables/var/*': later(async () => (await import('./pages/variable.js')).Variable),
    },
  },
  {
    group: 'Data',
    title: 'Volumes',
    icon: HardDrive,
    href: '/storage',
    key: 'r',
    aliases: ['Storage', 'CSI', 'Plugins'],
    page: Volumes,
    more: {
      '/storage/volumes': Volumes,
      '/storage/volumes/new': later(async () => (await import('./pages/new-volume.js')).NewVolume),
      '/storage/volumes/dynamic/:id': later(async () => (await import('./pages/volume.js')).Volume),
      '/storage/volumes/new-csi': later(async () => (await import('./pages/new-csi-volume.js')).NewCsiVolume),
      '/storage/volumes/csi/:id': later(async () => (await import('./pages/csi-volume.js')).CsiVolume),
      '/storage/plugins/:id': later(async () => (await import('./pages/csi-plugin.js')).CsiPlugin),
    },
  },
  {
    group: 'Users',
    title: 'Namespaces',
    icon: FolderTree,
    href: '/namespaces',
    key: 'p',
    page: later(async () => (await import('./pages/namespaces.js')).Namespaces),
  },
  {
    group: 'Users',
    title: 'Access',
    icon: KeyRound,
    href: '/access',
    key: 'a',
    aliases: ['ACL'],
    page: later(async () => (await import('./pages/access.js')).Access),
  },
];

/** A contributed link or page. */
export const sectionOf = ({ Name, Title, Group, URL }: ConsoleEntry): Section => ({
  group: Group,
  title: Title,
  ...(URL === '' ? { href: `/extensions/${Name}`, page: Extension, icon: Puzzle } : { href: URL, icon: ExternalLink }),
});

/** All pages by their address. Contributed ones share a route, so that a deep link need not wait for their list. */
export const PAGES: readonly (readonly [path: string, page: ComponentType])[] = [
  ...BUILT_IN.flatMap(({ href, page, more }) => Object.entries(page === undefined ? {} : { [href]: page, ...more })),
  ['/extensions/:name/*?', Extension],
];

/** Fallback for a page whose chunk failed to load. Browsers repeat a failed import only after a reload. */
function UnloadedPage() {
  const hasOutage = useOutage() !== undefined;
  const hadOutage = useRef(false);
  useEffect(() => {
    if (hadOutage.current && !hasOutage) location.reload();
    hadOutage.current = hasOutage;
  }, [hasOutage]);
  return (
    <Callout tone="danger" isAlert title="This page could not be loaded">
      <p>The agent could not be reached, or it was upgraded since the console was opened.</p>
      <div class="actions">
        <button onClick={() => location.reload()}>Try again</button>
      </div>
    </Callout>
  );
}
