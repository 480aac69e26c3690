/**
 * Lets libraries style what they create with `document.createElement`. The content security policy forbids style elements without the nonce, and style attributes, but not the properties of an element's style.
 */
export function allowStyles(): void {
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
