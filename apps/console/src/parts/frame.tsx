import { CircleUser, LogIn, LogOut, Menu, Search } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { Link, useLocation } from 'wouter-preact';
import { mayLeave } from '../data/leave-guard.js';
import { setToken, token } from '../data/session.js';
import { hasAcl } from '../data/use-allowed.js';
import { useEntries } from '../data/use-entries.js';
import { useOwnToken } from '../data/use-identity.js';
import { BUILT_IN, sectionOf, type Section } from '../navigation.js';
import { Logo } from './logo.js';
import { OutageBanner, useIsStale } from './outage-banner.js';
import { openOverlay, PALETTE_KEYS } from './palette/open.js';
import { RegionChoice } from './region-choice.js';
import { ASKED, SIGN_IN } from './sign-in-link.js';
import { Toasts } from './toasts.js';
import { useScrollPosition } from './use-scroll-position.js';

/** The layout of every page: a sidebar, or on phones a menu at the top. */
export function Frame({ children }: { readonly children: ComponentChildren }) {
  const [path] = useLocation();
  const [isOpen, setOpen] = useState(false);
  useEffect(() => setOpen(false), [path]);
  useScrollPosition(path);
  const isStale = useIsStale();
  return (
    <>
      <a class="skip" href="#content">
        Skip to content
      </a>
      <header class="sidebar">
        <Link href="/" class="brand">
          <Logo />
          Steppe
        </Link>
        <button class="menu-button" aria-expanded={isOpen} aria-controls="menu" onClick={() => setOpen(!isOpen)}>
          <Menu />
          Menu
        </button>
        <div id="menu" class={isOpen ? 'open' : ''}>
          <SearchBox />
          <RegionChoice />
          <Sections />
          <User />
        </div>
      </header>
      <main id="content" class={isStale ? 'stale' : undefined}>
        <OutageBanner />
        {children}
      </main>
      <Toasts />
    </>
  );
}

/** The button that opens the command palette. */
function SearchBox() {
  return (
    <button class="search-button" aria-haspopup="dialog" onClick={() => openOverlay('palette')}>
      <Search />
      <span>Search</span>
      <kbd>{PALETTE_KEYS.join(' ')}</kbd>
    </button>
  );
}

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
function Sections() {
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

/** The signed-in token, or a link to the sign-in form. Hidden without ACLs. */
function User() {
  const self = useOwnToken();
  if (!hasAcl) return null;
  const name = self === undefined ? 'Your token' : self.Name || self.AccessorID.slice(0, 8);
  return (
    <div class="account">
      {token() === '' ? (
        <Link href={SIGN_IN} class="user" state={ASKED}>
          <LogIn />
          Sign in
        </Link>
      ) : (
        <>
          <Link href="/access" class="user" title={name}>
            <CircleUser />
            <span>{name}</span>
          </Link>
          <button aria-label="Sign out" title="Sign out" onClick={() => mayLeave() && setToken('')}>
            <LogOut />
          </button>
        </>
      )}
    </div>
  );
}
