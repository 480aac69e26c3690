import { Link, useLocation } from 'wouter-preact';
import { useEntries } from '../data/use-entries.js';
import type { Section } from '../navigation.js';
import { BUILT_IN, sectionOf } from '../navigation.js';

const isHere = (path: string, section: string): boolean =>
  path === section || (section !== '/' && path.startsWith(`${section}/`));

function SectionLink({
  section: { title, icon: Icon, href, page },
  path,
}: {
  readonly section: Section;
  readonly path: string;
}) {
  return page === undefined ? (
    <a href={href} target="_blank" rel="noopener noreferrer">
      <Icon />
      {title}
    </a>
  ) : (
    <Link href={href} aria-current={isHere(path, href) ? 'page' : undefined}>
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
