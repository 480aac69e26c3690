import { usePathname, type navigate } from 'wouter-preact/use-browser-location';
import { navigateSafely } from './leave-guard.js';

/** Region of the agent that serves the page, which embeds it in the HTML. */
export const homeRegion = document.querySelector<HTMLMetaElement>('meta[name=region]')?.content ?? '';

/**
 * The region that the page shows; empty for that of the agent. It is in the address, so that a view can be shared. Another
 * region is another page, because nothing that was read before holds there.
 */
export const region = new URLSearchParams(location.search).get('region') ?? '';

/** An address of the console, in the region that the page shows. */
export function inRegion(href: string): string {
  if (region === '' || new URLSearchParams(href.split('?')[1]).has('region')) return href;
  return `${href}${href.includes('?') ? '&' : '?'}${new URLSearchParams({ region }).toString()}`;
}

const go: typeof navigate = (to, options) => navigateSafely(inRegion(String(to)), options);

/** The location hook for the router. */
export const useLocationInRegion = (): [string, typeof navigate] => [usePathname(), go];

/** Shows another region, from its overview. */
export function changeRegion(name: string): void {
  const query = name === homeRegion ? '' : `?${new URLSearchParams({ region: name }).toString()}`;
  location.assign(new URL('./', document.baseURI).pathname + query);
}
