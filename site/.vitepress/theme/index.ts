/// <reference lib="dom" />
import { onContentUpdated } from 'vitepress';
import theme from 'vitepress/theme-without-fonts';
import './style.css';

export default {
  extends: theme,
  // The sidebar marks the page and opens its group only after the content has changed, so the scrolling waits for a frame.
  setup: (): void => onContentUpdated(() => requestAnimationFrame(revealCurrentPage)),
};

/** Centres the page in the sidebar unless it is in sight. `scrollIntoView` could move the text as well. */
function revealCurrentPage(): void {
  const sidebar = document.querySelector('.VPSidebar');
  // A page that is listed twice belongs to its last place, from which "Next page" goes on.
  const link = Array.from(document.querySelectorAll('.VPSidebarItem.is-active > .item')).at(-1);
  if (sidebar === null || link === undefined) return;
  const { top, bottom } = link.getBoundingClientRect();
  const covered = Number.parseFloat(getComputedStyle(sidebar).paddingTop);
  if (top < covered || bottom > sidebar.clientHeight) sidebar.scrollTop += top - sidebar.clientHeight / 2;
}
