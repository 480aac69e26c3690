import { FitAddon } from '@xterm/addon-fit';
import { Terminal } from '@xterm/xterm';

/** Programs choose their colours for a dark screen, so it is dark in the light mode, too. */
const THEME = { background: '#0c0c0e', foreground: '#ededf0', cursor: '#ededf0', selectionBackground: '#2f4a78' };
/** Minimum accessible contrast ratio. */
const CONTRAST = 4.5;

interface ScreenOptions {
  /** Moves the focus out of the terminal, which gets all other keys. */
  readonly leave: () => void;
  /** Removes the terminal when it aborts. */
  readonly signal: AbortSignal;
}

/** Opens an empty terminal that fills its parent and follows its size. */
export function openScreen(parent: HTMLElement, { leave, signal }: ScreenOptions): Terminal {
  allowStyles();
  const terminal = new Terminal({
    theme: THEME,
    minimumContrastRatio: CONTRAST,
    fontFamily: getComputedStyle(parent).fontFamily,
    fontSize: 13,
    // Less cuts off underscores in some fonts.
    lineHeight: 1.2,
    cursorBlink: false,
    scrollback: 10_000,
  });
  const fit = new FitAddon();
  terminal.loadAddon(fit);
  terminal.attachCustomKeyEventHandler((event) => {
    if (event.key === 'Enter' && event.ctrlKey && event.shiftKey) {
      event.preventDefault();
      if (event.type === 'keydown') leave();
      return false;
    }
    // The browser copies selected text. Without a selection, the program is interrupted.
    const copies = event.key === 'c' && event.ctrlKey && terminal.hasSelection();
    const leaves = event.key === 'Tab' && terminal.options.disableStdin === true;
    return !copies && !leaves;
  });
  parent.addEventListener('copy', () => terminal.clearSelection(), { signal });
  terminal.open(parent);
  fit.fit();
  // It has no width while another tab of the page is shown.
  const size = new ResizeObserver(() => parent.clientWidth > 0 && fit.fit());
  size.observe(parent);
  signal.addEventListener('abort', () => {
    size.disconnect();
    terminal.dispose();
  });
  return terminal;
}

/**
 * Lets libraries style what they create with `document.createElement`. The content security policy forbids style elements without the nonce, and style attributes, but not the properties of an element's style.
 */
function allowStyles(): void {
  const nonce = document.querySelector<HTMLElement>('link[nonce]')?.nonce ?? '';
  document.createElement = (name: string, options?: ElementCreationOptions): HTMLElement => {
    const element = Document.prototype.createElement.call(document, name, options);
    if (name === 'style') element.nonce = nonce;
    else element.setAttribute = setAttribute;
    return element;
  };
}

function setAttribute(this: HTMLElement, name: string, value: string): void {
  if (name === 'style') this.style.cssText = value;
  else Element.prototype.setAttribute.call(this, name, value);
}
