import type { ApiClient } from '@steppe/api';

/** `HTMLElement` in a program with the types of the DOM. Node programs need not have them. */
type PageElement = typeof globalThis extends { HTMLElement: { prototype: infer Element } } ? Element : unknown;

/**
 * The argument of a page's default export, which runs in the browser and may be async. It is called again, with a new
 * element, when the address or the signed-in token changes.
 */
export interface ConsolePageContext<Element = PageElement> {
  /** Empty, below the page's heading. */
  readonly element: Element;
  /** Sends the signed-in token and the selected region. */
  readonly client: ApiClient;
  /** Aborts when the element is removed. */
  readonly signal: AbortSignal;
  /** The percent-encoded rest of the address: `/web` for `/ui/extensions/<name>/web`, and empty for the page itself. */
  readonly path: string;
  /** Shows another address of the console, such as `/jobs/web@default`. */
  readonly navigate: (to: string) => void;
}
