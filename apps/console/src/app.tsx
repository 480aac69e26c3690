import { h } from 'preact';
import { Suspense } from 'preact/compat';
import { Link, Redirect, Route, Router, Switch, useLocation } from 'wouter-preact';
import { consolePathOf } from './data/nomad-address.js';
import { inRegion, useLocationInRegion } from './data/region.js';
import { PAGES } from './navigation.js';
import { Frame } from './parts/frame.js';
import { Page } from './parts/page.js';

/** Path of the console, perhaps below a path of another server. */
const base = new URL(document.baseURI).pathname.replace(/\/$/, '');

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
            {PAGES.map(([path, component]) => (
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
