import { Compass } from 'lucide-preact';
import { h } from 'preact';
import { Suspense } from 'preact/compat';
import { Link, Redirect, Route, Router, Switch, useLocation } from 'wouter-preact';
import { base } from './data/console-address.js';
import { consolePathOf } from './data/nomad-address.js';
import { inRegion, useLocationInRegion } from './data/region.js';
import { token } from './data/session.js';
import { hasAcl } from './data/use-allowed.js';
import { IdentityContext, useIdentity } from './data/use-identity.js';
import { PAGES } from './navigation.js';
import { SignIn } from './pages/sign-in.js';
import { Empty } from './parts/empty.js';
import { Frame } from './parts/frame.js';
import { Loading } from './parts/loading.js';
import { Page } from './parts/page.js';
import { Shortcuts } from './parts/palette/shortcuts.js';
import { SIGN_IN } from './parts/sign-in-link.js';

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

/** The pages in their frame, or the sign-in form at any address if the user needs a token. */
function Console() {
  const [path] = useLocation();
  const identity = useIdentity(path);
  const { state } = identity;
  if (state === 'pending') return null;
  if (state === 'signed-out' || state === 'refused' || (hasAcl && path === SIGN_IN))
    return <SignIn identity={identity} />;
  return (
    <IdentityContext.Provider value={identity}>
      {/* What one token has read must not stay on the page under another. */}
      <Frame key={token()}>
        <Suspense fallback={<Loading />}>
          <Switch>
            {PAGES.map(([pattern, component]) => (
              <Route key={pattern} path={pattern}>
                {/* The palette leads from one object straight to the next, which must not inherit its state. */}
                {({ id }: Readonly<Record<string, string | undefined>>) => h(component, { key: id })}
              </Route>
            ))}
            <Route path={SIGN_IN}>
              <Redirect to="/" replace />
            </Route>
            <Route>
              <Elsewhere />
            </Route>
          </Switch>
        </Suspense>
      </Frame>
      <Shortcuts />
    </IdentityContext.Provider>
  );
}

export function App() {
  return (
    <Router base={base} hook={useLocationInRegion} hrefs={inRegion}>
      <Console />
    </Router>
  );
}
