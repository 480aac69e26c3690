import { useEffect, useRef, useState } from 'preact/hooks';
import { Link, useLocation } from 'wouter-preact';
import { client } from '../data/client.js';
import { jobLink } from '../data/job-link.js';
import { problemOf } from '../data/use-live.js';

interface Found {
  readonly kind: string;
  readonly name: string;
  readonly href: string;
}

/** An ID prefix, which only a prefix search finds. */
const PART_OF_ID = /^[\da-f]{4}[\da-f-]*$/i;

const KINDS: Readonly<Record<string, (id: string, scope: readonly string[]) => Found>> = {
  jobs: (name, [namespace = 'default', id = name]) => ({
    kind: 'Job',
    name,
    href: jobLink({ ID: id, Namespace: namespace }),
  }),
  nodes: (name, [id = name]) => ({ kind: 'Node', name, href: `/clients/${id}` }),
  allocs: (name, [, id = name]) => ({ kind: 'Allocation', name, href: `/allocations/${id}` }),
  vars: (name, [namespace = 'default']) => ({ kind: 'Variable', name, href: `/variables/var/${name}@${namespace}` }),
};
const LEAST = 2;

/** Contexts of the prefix search. */
const BY_ID: Readonly<Record<string, (id: string) => Found>> = {
  allocs: (id) => ({ kind: 'Allocation', name: id, href: `/allocations/${id}` }),
  nodes: (id) => ({ kind: 'Node', name: id, href: `/clients/${id}` }),
  evals: (id) => ({ kind: 'Evaluation', name: id, href: `/evaluations/${id}` }),
};

async function findIds(Prefix: string): Promise<readonly Found[]> {
  if (!PART_OF_ID.test(Prefix)) return [];
  const { Matches } = await client.put('/v1/search', { namespace: '*' }, { Prefix, Context: 'all' });
  return Object.entries(BY_ID).flatMap(([kind, describe]) => (Matches[kind] ?? []).map(describe));
}

async function findNames(Text: string): Promise<readonly Found[]> {
  const { Matches } = await client.put('/v1/search/fuzzy', { namespace: '*' }, { Text, Context: 'all' });
  return Object.entries(KINDS).flatMap(([kind, describe]) =>
    (Matches[kind] ?? []).map(({ ID, Scope = [] }) => describe(ID, Scope)),
  );
}

const find = async (text: string): Promise<readonly Found[]> =>
  (await Promise.all([findNames(text), findIds(text)])).flat();

/** Finds jobs, nodes, allocations and variables by a part of their name, and anything by an ID prefix. */
export function SearchBox() {
  const [found, setFound] = useState<readonly Found[]>();
  const [problem, setProblem] = useState<string>();
  const [, go] = useLocation();
  const box = useRef<HTMLElement>(null);
  const latest = useRef('');
  const search = async (text: string): Promise<void> => {
    latest.current = text;
    const outcome = text.length < LEAST ? undefined : await find(text).catch(problemOf);
    // A slow response must not replace that to a later query.
    if (latest.current !== text) return;
    setProblem(typeof outcome === 'string' ? outcome : undefined);
    setFound(typeof outcome === 'string' ? [] : outcome);
  };
  const close = (): void => {
    latest.current = '';
    setFound(undefined);
  };
  useEffect(() => {
    const leave = ({ target }: Event): void => {
      if (!(target instanceof Node && box.current?.contains(target))) close();
    };
    for (const type of ['pointerdown', 'focusin']) document.addEventListener(type, leave);
    return () => {
      for (const type of ['pointerdown', 'focusin']) document.removeEventListener(type, leave);
    };
  }, []);
  const press = ({ key }: KeyboardEvent): void => {
    const [first] = found ?? [];
    if (key === 'Escape') close();
    if (key !== 'Enter' || first === undefined) return;
    close();
    go(first.href);
  };
  return (
    <search ref={box}>
      <input
        type="search"
        placeholder="Search"
        aria-label="Search jobs, nodes, allocations and variables"
        onInput={({ currentTarget }) => void search(currentTarget.value)}
        onKeyDown={press}
      />
      {found === undefined ? null : (
        <ul class="found" onClick={close}>
          {found.length === 0 ? <li class="quiet">{problem ?? 'Nothing found'}</li> : null}
          {found.slice(0, 20).map(({ kind, name, href }) => (
            <li key={`${kind} ${href}`}>
              <Link href={href}>
                <span class="quiet">{kind}</span> {name}
              </Link>
            </li>
          ))}
        </ul>
      )}
    </search>
  );
}
