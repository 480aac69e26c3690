import { PanelTop } from 'lucide-preact';
import { keyOf, type Item } from './item.js';

const CONTROLS = '.page-head .actions :is(a, button), .action > button, :is(a, button).primary, .tabs a';
/** The name of a button in a row does not tell which row it is for. */
const LEFT_OUT = 'dialog *, td *, .rows *, :disabled, [aria-current]';

/** The text of an element without its counters. */
const nameOf = (element: Element): string =>
  element.getAttribute('aria-label') ??
  Array.from(element.childNodes, (node) =>
    node instanceof Element && node.matches('[aria-hidden=true]') ? '' : node.textContent,
  )
    .join('')
    .trim();

/** The actions and tabs that the page shows. They are pressed like by a mouse, so they confirm as they always do. */
export function pageItems(): readonly Item[] {
  const main = document.querySelector('main');
  if (main === null) return [];
  const page = main.querySelector('h1')?.textContent ?? '';
  const controls = Array.from(main.querySelectorAll<HTMLElement>(CONTROLS)).filter(
    (control) => !control.matches(LEFT_OUT) && control.getClientRects().length > 0 && nameOf(control) !== '',
  );
  const items = controls.map((control): Item => {
    const isTab = control.matches('.tabs a');
    const card = control.closest('section')?.querySelector('h2')?.textContent;
    return {
      kind: 'This page',
      title: nameOf(control),
      details: isTab ? ['Tab'] : [page, card ?? ''],
      ...(isTab ? { icon: PanelTop } : {}),
      isDestructive: control.matches('.destructive'),
      run: () => {
        control.focus();
        control.click();
      },
    };
  });
  // If several buttons would have the same entry in the palette, only one in the page's header is offered.
  const keys = items.map(keyOf);
  return items.filter((item, index) => {
    const key = keyOf(item);
    return keys.indexOf(key) === index && (keys.lastIndexOf(key) === index || controls[index]?.matches('.page-head *'));
  });
}
