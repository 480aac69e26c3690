import { Link, useLocation } from 'wouter-preact';
import { useEntries } from '../data/use-entries.js';
import type { Section } from '../navigation.js';
import { BUILT_IN, sectionOf } from '../navigation.js';

/** Whether a path is that of a section, or of one of its other pages. */
const isHere = (path: string, { href, more = {} }: Section): boolean =>
  path === href ||
  [href, ...Object.keys(more)].some((start) => start !== '/' && path.startsWith(`${start.replace(/\/[:*].*/, '')}/`));

function SectionLink({ section, path }: { readonly section: Section; readonly path: string }) {
  const { title, icon: Icon, href, page } = section;
  return page === undefined ? (
    <a href={href} target="_blank" rel="noopener noreferrer">
      <Icon />
      {title}
    </a>
  ) : (
    <Link href={href} aria-current={isHere(path, section) ? 'page' : undefined}>
      <Icon />
      {title}
    </Link>
  );
}

/** Links to all sections, grouped by topic. */
export function Sections() {
  const [path] = useLocation();
  const sections = [...BUILT_IN, ...(useEntries(path).value ?? []).map(sectionOf)];
  return (
    <nav aria-label="Sections">
      {Array.from(new Set(sections.map(({ group }) => group)), (group) => (
        <div key={group} role="group" aria-label={group}>
          <span aria-hidden="true">{group}</span>
          {sections
            .filter((section) => section.group === group)
            .map((section) => (
              <SectionLink key={section.title + section.href} section={section} path={path} />
            ))}
        </div>
      ))}
    </nav>
  );
}
