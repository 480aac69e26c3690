import type { ComponentType } from 'preact';
import { h } from 'preact';
import { lazy, Suspense } from 'preact/compat';
import { Link, Redirect, Route, Router, Switch, useLocation } from 'wouter-preact';
import { consolePathOf } from './data/nomad-address.js';
import { inRegion, useLocationInRegion } from './data/region.js';
import { Overview } from './pages/overview.js';
import { Jobs } from './pages/jobs.js';
import { Frame } from './parts/frame.js';
import { Page } from './parts/page.js';

/** Path of the console, perhaps below a path of another server. */
const base = new URL(document.baseURI).pathname.replace(/\/$/, '');

/** Fallback for a page that failed to load, for example because the agent was upgraded and its chunk is gone. */
const Missing = () => (
  <p class="problem" role="alert">
    This page could not be loaded. <button onClick={() => location.reload()}>Try again</button>
  </p>
);

/** Pages that are loaded lazily. */
const later = (load: () => Promise<ComponentType>) =>
  lazy(async () => ({ default: await load().catch(() => Missing) }));

const Variables = later(async () => (await import('./pages/variables.js')).Variables);
const Volumes = later(async () => (await import('./pages/volumes.js')).Volumes);

/** Pages by their address. The paths are those of Nomad's web interface, so that its links work here. */
const PAGES: Readonly<Record<string, ComponentType>> = {
  '/': Overview,
  '/jobs': Jobs,
  '/jobs/run': later(async () => (await import('./pages/new-job.js')).NewJob),
  '/jobs/:id': later(async () => (await import('./pages/job.js')).Job),
  '/allocations/:id': later(async () => (await import('./pages/allocation.js')).Allocation),
  '/services': later(async () => (await import('./pages/services.js')).Services),
  '/services/:id': later(async () => (await import('./pages/service.js')).Service),
  '/evaluations': later(async () => (await import('./pages/evaluations.js')).Evaluations),
  '/evaluations/:id': later(async () => (await import('./pages/evaluation.js')).Evaluation),
  '/variables': Variables,
  '/variables/new': later(async () => (await import('./pages/new-variable.js')).NewVariable),
  '/variables/path/*': Variables,
  '/variables/var/*': later(async () => (await import('./pages/variable.js')).Variable),
  '/storage': Volumes,
  '/storage/volumes': Volumes,
  '/storage/volumes/new': later(async () => (await import('./pages/new-volume.js')).NewVolume),
  '/storage/volumes/dynamic/:id': later(async () => (await import('./pages/volume.js')).Volume),
  '/clients': later(async () => (await import('./pages/nodes.js')).Nodes),
  '/clients/:id': later(async () => (await import('./pages/node.js')).Node),
  '/topology': later(async () => (await import('./pages/topology.js')).Topology),
  '/servers': later(async () => (await import('./pages/servers.js')).Servers),
  '/agent': later(async () => (await import('./pages/agent.js')).Agent),
  '/namespaces': later(async () => (await import('./pages/namespaces.js')).Namespaces),
  '/access': later(async () => (await import('./pages/access.js')).Access),
};

function Elsewhere() {
  const [path] = useLocation();
  const place = consolePathOf(path);
  if (place !== undefined) return <Redirect to={place} replace />;
  return (
    <Page title="Page not found">
      <Link href="/">Go to the overview</Link>
    </Page>
  );
}

/** All pages, in their frame. */
export function App() {
  return (
    <Router base={base} hook={useLocationInRegion} hrefs={inRegion}>
      <Frame>
        <Suspense fallback={<p class="quiet">Loading…</p>}>
          <Switch>
            {Object.entries(PAGES).map(([path, component]) => (
              <Route key={path} path={path}>
                {h(component, {})}
              </Route>
            ))}
            <Route>
              <Elsewhere />
            </Route>
          </Switch>
        </Suspense>
      </Frame>
    </Router>
  );
}
