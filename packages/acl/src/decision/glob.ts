import { compareBytes } from '@steppe/values/browser/internal';
import { byteLength } from '../language/policy-size.js';

const NONE: readonly string[] = [];

/** A label with `*`, which matches any run of characters, including none and slashes. There is no other wildcard. */
export class Glob {
  readonly text: string;
  /** Required start of a name. */
  readonly prefix: string;
  /** Required end of a name. */
  readonly suffix: string;
  /** Pieces that a name must contain in between, in this order. */
  readonly middles: readonly string[];
  /** Number of bytes of the pattern that are not `*`; the more there are, the more specific the pattern is. */
  readonly literalBytes: number;

  /** @param text - has at least one `*` */
  constructor(text: string) {
    const first = text.indexOf('*');
    const pieces = text.includes('*', first + 1) ? text.slice(first + 1, text.lastIndexOf('*')).split('*') : NONE;
    this.text = text;
    this.prefix = text.slice(0, first);
    this.suffix = text.slice((pieces === NONE ? first : text.lastIndexOf('*')) + 1);
    this.middles = pieces === NONE ? NONE : pieces.filter((piece) => piece !== '');
    this.literalBytes = byteLength(text) - (pieces.length + 1);
  }

  static isGlob(label: string): boolean {
    return label.includes('*');
  }

  matches(name: string): boolean {
    const { prefix, suffix } = this;
    return (
      prefix.length + suffix.length <= name.length &&
      name.startsWith(prefix) &&
      name.endsWith(suffix) &&
      this.matchesBetween(name)
    );
  }

  /** Whether the middle pieces occur in order between the prefix and suffix of a name that has both. */
  matchesBetween(name: string): boolean {
    const end = name.length - this.suffix.length;
    let from = this.prefix.length;
    for (const piece of this.middles) {
      const found = name.indexOf(piece, from);
      if (found === -1) return false;
      from = found + piece.length;
    }
    return from <= end;
  }

  /** Whether some name matches both patterns. Their middle pieces never prevent that, because a name can contain them all. */
  overlaps({ prefix, suffix }: Glob): boolean {
    return (
      (prefix.startsWith(this.prefix) || this.prefix.startsWith(prefix)) &&
      (suffix.endsWith(this.suffix) || this.suffix.endsWith(suffix))
    );
  }

  /** Sorts by precedence: the more specific pattern first, and among equals the last in byte order. */
  static compare(a: Glob, b: Glob): number {
    return b.literalBytes - a.literalBytes || compareBytes(b.text, a.text);
  }
}
