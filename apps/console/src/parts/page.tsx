import type { ComponentChildren } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { Link } from 'wouter-preact';
import { Facts, type Fact } from './facts.js';

interface PageProps {
  readonly title: string;
  /** Breadcrumbs: the pages above this one. */
  readonly parents?: readonly (readonly [title: string, href: string])[];
  /** Labels beside the title. */
  readonly status?: ComponentChildren;
  /** A line of properties below the title. */
  readonly facts?: readonly Fact[] | undefined;
  /** Buttons; at most one is primary, and it comes last. */
  readonly actions?: ComponentChildren;
  readonly children: ComponentChildren;
}

/** A page with its title, which screen readers announce when a user comes here. */
export function Page({ title, parents, status, facts, actions, children }: PageProps) {
  const heading = useRef<HTMLHeadingElement>(null);
  useEffect(() => {
    document.title = `${title} – Steppe`;
  }, [title]);
  useEffect(() => heading.current?.focus({ preventScroll: true }), []);
  return (
    <>
      <div class="page-head">
        <div>
          {parents === undefined ? null : (
            <ol class="crumbs" aria-label="Breadcrumbs">
              {parents.map(([name, href]) => (
                <li key={href}>
                  <Link href={href}>{name}</Link>
                </li>
              ))}
            </ol>
          )}
          <div class="page-title">
            <h1 ref={heading} tabIndex={-1}>
              {title}
            </h1>
            {status}
          </div>
          {facts === undefined ? null : <Facts of={facts} isInline />}
        </div>
        {actions === undefined ? null : <div class="actions">{actions}</div>}
      </div>
      {children}
    </>
  );
}
