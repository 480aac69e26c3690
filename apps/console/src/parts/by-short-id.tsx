import { SearchX } from 'lucide-preact';
import type { ComponentType } from 'preact';
import { Link, Redirect, useLocation, useParams } from 'wouter-preact';
import type { Live } from '../data/live-query.js';
import { useLive } from '../data/use-live.js';
import { Empty } from './empty.js';
import { Page } from './page.js';
import { Shown } from './shown.js';

const LISTS = { allocation: '/v1/allocations', evaluation: '/v1/evaluations', node: '/v1/nodes' } as const;
const UUID_LENGTH = 36;
const MAX_MATCHES = 20;

type Kind = keyof typeof LISTS;

/** Lets the page of an object accept the beginning of its ID, which is all that most pages and commands show. */
export function byShortId(kind: Kind, FullPage: ComponentType): ComponentType {
  return function ByShortId() {
    const { id } = useParams<{ id: string }>();
    return id.length < UUID_LENGTH ? <Matches kind={kind} prefix={id} /> : <FullPage />;
  };
}

function Matches({ kind, prefix }: { readonly kind: Kind; readonly prefix: string }) {
  const [path] = useLocation();
  const wanted = prefix.toLowerCase();
  // Lists accept only whole bytes as a prefix.
  const isOdd = wanted.replaceAll('-', '').length % 2 === 1;
  const query = { prefix: isOdd ? wanted.slice(0, -1) : wanted, namespace: '*', per_page: MAX_MATCHES };
  const live = useLive(LISTS[kind], query) as Live<readonly { readonly ID: string }[]>;
  const linkTo = (id: string): string => `${path.slice(0, path.lastIndexOf('/'))}/${id}${location.search}`;
  const show = (rows: readonly { readonly ID: string }[]) => {
    const ids = rows.map(({ ID }) => ID).filter((id) => id.startsWith(wanted));
    const [first] = ids;
    if (first === undefined) return <Empty icon={SearchX} title={`The ID of no ${kind} begins with "${prefix}".`} />;
    if (ids.length === 1 && live.nextToken === undefined) return <Redirect to={linkTo(first)} replace />;
    return (
      <ul class="plain">
        {ids.map((id) => (
          <li key={id}>
            <Link href={linkTo(id)}>{id}</Link>
          </li>
        ))}
      </ul>
    );
  };
  return (
    <Page title={`Matching ${kind}s`}>
      <Shown live={live}>{show}</Shown>
    </Page>
  );
}
