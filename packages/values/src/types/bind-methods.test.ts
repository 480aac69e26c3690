import { expect, test } from '@jest/globals';
import { bindMethods } from './bind-methods.js';

class Box {
  readonly #content: string;

  constructor(content: string) {
    this.#content = content;
    bindMethods(this, ['read']);
  }

  read() {
    return this.#content;
  }
}

test('a method answers for its own object, unless it is called on another instance', () => {
  const [a, b] = [new Box('a'), new Box('b')];
  const receivers = [undefined, {}, new Proxy(a, {}), a, b];
  expect(receivers.map((receiver) => a.read.call(receiver))).toEqual(['a', 'a', 'a', 'a', 'b']);
});
