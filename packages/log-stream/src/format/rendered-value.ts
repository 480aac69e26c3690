import { shareClass } from '@steppe/values';

/** The printed form of a value that is not a string, number or boolean, kept in place of the original object. */
export class RenderedValue {
  /** The text before quoting. */
  readonly text: string;
  /** Whether the text is a list, which is never quoted. */
  readonly isList: boolean;
  readonly #json: string | undefined;

  /** @param json - the value as JSON; `undefined` if it has no JSON form */
  constructor(text: string, isList: boolean, json: string | undefined) {
    this.text = text;
    this.isList = isList;
    this.#json = json;
  }

  /** @throws a TypeError when the value had no JSON form */
  json(): string {
    if (this.#json === undefined) throw new TypeError('the value does not serialize');
    return this.#json;
  }
}

shareClass(RenderedValue, '@steppe/log-stream/RenderedValue');
