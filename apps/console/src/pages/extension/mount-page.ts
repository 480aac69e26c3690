import type { ConsoleEntry } from '@steppe/api';
import { client } from '../../data/client.js';

const LOAD_TIMEOUT_MS = 30_000;

interface Mount {
  readonly element: HTMLElement;
  readonly navigate: (to: string) => void;
  readonly signal: AbortSignal;
  readonly onLoaded: () => void;
  /** Not called after the signal has aborted, which makes the page's requests fail. */
  readonly onError: (error: unknown) => void;
}

/** Imports the module of a page and calls it with what `ConsolePageContext` of `@steppe/extension` describes. */
export async function mountPage({ Name, Module }: ConsoleEntry, mount: Mount): Promise<void> {
  const { element, navigate, signal, onLoaded, onError } = mount;
  const url = new URL(Module, document.baseURI).href;
  const path = location.pathname.slice(new URL(`extensions/${Name}`, document.baseURI).pathname.length);
  const fail = (error: unknown): void => {
    if (!signal.aborted) onError(error instanceof Error && error.message !== '' ? error : String(error));
  };
  watchErrors(url, fail, signal);
  element.addEventListener('click', (event) => followLink(event, navigate), { signal });
  const timer = setTimeout(() => fail('It has not loaded in time.'), LOAD_TIMEOUT_MS);
  try {
    const loading = import(url) as Promise<{ readonly default?: (context: object) => unknown }>;
    const { default: render } = await loading.finally(() => clearTimeout(timer));
    if (typeof render !== 'function') throw new Error('Its default export is not a function.');
    if (signal.aborted) return;
    onLoaded();
    await render({ element, client, signal, path: path.replace(/\/$/, ''), navigate });
  } catch (error) {
    fail(error);
  }
}

/** Reports what the module at `url` throws later, in event listeners and timers. */
function watchErrors(url: string, fail: (error: unknown) => void, signal: AbortSignal): void {
  const check = (error: unknown, file = ''): void => {
    if (file === url || (error instanceof Error && error.stack?.includes(url) === true)) fail(error);
  };
  addEventListener('error', ({ error, filename }) => check(error, filename), { signal });
  addEventListener('unhandledrejection', ({ reason }) => check(reason), { signal });
}

/** Follows a plain click on a link into the console without a reload, and in the selected region. */
function followLink(event: MouseEvent, navigate: Mount['navigate']): void {
  const link = event.target instanceof Element ? event.target.closest('a[href]:not([target], [download])') : null;
  const isPlain = !(event.defaultPrevented || event.ctrlKey || event.metaKey || event.shiftKey || event.altKey);
  const base = new URL('./', document.baseURI).href;
  if (!isPlain || !(link instanceof HTMLAnchorElement) || !link.href.startsWith(base)) return;
  event.preventDefault();
  navigate(`/${link.href.slice(base.length)}`);
}
