import type { ConsoleEntry } from '@steppe/api';
import { Puzzle } from 'lucide-preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { Link, useLocation, useParams } from 'wouter-preact';
import { useSearch } from 'wouter-preact/use-browser-location';
import { hasAcl } from '../data/use-allowed.js';
import { useEntries } from '../data/use-entries.js';
import type { Live } from '../data/live-query.js';
import { failureOf } from '../data/problem-of.js';
import { Callout } from '../parts/callout.js';
import { Empty } from '../parts/empty.js';
import { Loading } from '../parts/loading.js';
import { Page } from '../parts/page.js';
import { Shown } from '../parts/shown.js';
import { SignInLink } from '../parts/sign-in-link.js';
import { mountPage } from './extension/mount-page.js';

/** A page that an extension has contributed. */
export function Extension() {
  const { name = '' } = useParams<{ readonly name?: string }>();
  const [address] = useLocation();
  const search = useSearch();
  const entries = useEntries(address);
  return (
    <Shown live={entries}>
      {(all) => {
        const entry = all.find(({ Name, Module }) => Name === name && Module !== '');
        if (entry === undefined) return <Unavailable />;
        return (
          <Page key={name} title={entry.Title}>
            <Mounted key={address + search} entry={entry} />
          </Page>
        );
      }}
    </Shown>
  );
}

/** The agent does not tell whether a page is missing or hidden. */
const Unavailable = () => (
  <Page title="Page not found">
    <Empty icon={Puzzle} title="No extension offers a page at this address.">
      {hasAcl ? (
        <p>
          It may need a permission that your token does not have. <SignInLink />
        </p>
      ) : null}
      <Link href="/" class="button">
        Go to the overview
      </Link>
    </Empty>
  </Page>
);

function Mounted({ entry }: { readonly entry: ConsoleEntry }) {
  const [, navigate] = useLocation();
  const holder = useRef<HTMLDivElement>(null);
  const [isLoading, setLoading] = useState(true);
  const [failure, setFailure] = useState<Pick<Live<never>, 'problem' | 'status'>>();
  // Another token gives another entry, and so a new element.
  useEffect(() => {
    const leave = new AbortController();
    const element = document.createElement('div');
    holder.current?.replaceChildren(element);
    setFailure(undefined);
    void mountPage(entry, {
      element,
      navigate: (to) => navigate(to),
      signal: leave.signal,
      onLoaded: () => {
        setLoading(false);
        setFailure(undefined);
      },
      onError: (error) => setFailure(typeof error === 'string' ? { problem: error } : failureOf(error)),
    });
    return () => leave.abort();
  }, [entry]);
  return (
    <>
      {failure === undefined ? null : (
        <Callout tone={failure.status === 403 ? 'neutral' : 'danger'} isAlert title={`The page "${entry.Name}" failed`}>
          <p>{failure.problem}</p>
          <div class="actions">
            {failure.status === 403 ? <SignInLink /> : <button onClick={() => location.reload()}>Try again</button>}
          </div>
        </Callout>
      )}
      {isLoading && failure === undefined ? <Loading /> : null}
      <div ref={holder} class="contributed" />
    </>
  );
}
