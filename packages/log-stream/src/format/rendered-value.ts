import { shareClass } from '@steppe/values';
import { quoteJson } from './json-string.js';

/** The printed form of a value that is not a string, number or boolean, kept in place of the original object. */
export class RenderedValue {
  /** The text before quoting. */
  readonly text: string;
  /** Whether the text is a list, which is never quoted. */
  readonly isList: boolean;
  readonly #json: string | undefined;

  /** @param json - the value as JSON; `undefined` if an earlier release stored none */
  constructor(text: string, isList: boolean, json: string | undefined) {
    this.text = text;
    this.isList = isList;
    this.#json = json;
  }

  json(): string {
    return this.#json ?? quoteJson(this.text);
  }
}

shareClass(RenderedValue, '@steppe/log-stream/RenderedValue');
