import { Link, useLocation } from 'wouter-preact';

/** The sections of the console, grouped by topic. */
const GROUPS = [
  [
    'Cluster',
    [
      ['/', 'Overview'],
      ['/clients', 'Nodes'],
      ['/topology', 'Capacity'],
      ['/servers', 'Servers'],
      ['/agent', 'Agent'],
    ],
  ],
  [
    'Work',
    [
      ['/jobs', 'Jobs'],
      ['/services', 'Services'],
      ['/evaluations', 'Evaluations'],
    ],
  ],
  [
    'Data',
    [
      ['/variables', 'Variables'],
      ['/storage', 'Volumes'],
    ],
  ],
  [
    'Users',
    [
      ['/namespaces', 'Namespaces'],
      ['/access', 'Access'],
    ],
  ],
] as const;

const isHere = (path: string, section: string): boolean =>
  path === section || (section !== '/' && path.startsWith(`${section}/`));

/** Links to all sections. */
export function Sections() {
  const [path] = useLocation();
  return (
    <nav aria-label="Sections">
      {GROUPS.map(([group, sections]) => (
        <div key={group} role="group" aria-label={group}>
          <span aria-hidden="true">{group}</span>
          {sections.map(([target, name]) => (
            <Link key={target} href={target} aria-current={isHere(path, target) ? 'page' : undefined}>
              {name}
            </Link>
          ))}
        </div>
      ))}
    </nav>
  );
}
