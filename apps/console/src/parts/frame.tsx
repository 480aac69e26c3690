import { Menu } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { Link, useLocation } from 'wouter-preact';
import { Logo } from './logo.js';
import { OutageBanner, useIsStale } from './outage-banner.js';
import { RegionChoice } from './region-choice.js';
import { SearchBox } from './search-box.js';
import { Sections } from './sections.js';
import { Toasts } from './toasts.js';
import { useScrollPosition } from './use-scroll-position.js';
import { User } from './user.js';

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
