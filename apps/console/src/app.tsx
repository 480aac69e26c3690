import { Compass } from 'lucide-preact';
import { h } from 'preact';
import { Suspense } from 'preact/compat';
import { Link, Redirect, Route, Router, Switch, useLocation } from 'wouter-preact';
import { consolePathOf } from './data/nomad-address.js';
import { inRegion, useLocationInRegion } from './data/region.js';
import { PAGES } from './navigation.js';
import { Empty } from './parts/empty.js';
import { Frame } from './parts/frame.js';
import { Loading } from './parts/loading.js';
import { Page } from './parts/page.js';

/** Path of the console, perhaps below a path of another server. */
const base = new URL(document.baseURI).pathname.replace(/\/$/, '');

function Elsewhere() {
  const [path] = useLocation();
  const place = consolePathOf(path);
  if (place !== undefined) return <Redirect to={place} replace />;
  return (
    <Page title="Page not found">
      <Empty icon={Compass} title="The console has no page at this address.">
        <Link href="/" class="button">
          Go to the overview
        </Link>
      </Empty>
    </Page>
  );
}

/** All pages, in their frame. */
export function App() {
  return (
    <Router base={base} hook={useLocationInRegion} hrefs={inRegion}>
      <Frame>
        <Suspense fallback={<Loading />}>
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
