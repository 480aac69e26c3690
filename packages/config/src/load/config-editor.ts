import { parseHcl1, type Hcl1Value, type Position } from '@steppe/hcl';

const QUOTED = /^"(?:[^"\\]|\\.)*"/;
const LIST_ITEM = /^"(?:[^"\\]|\\.)*" *,? */;
const OWN_LINE = /^\w+ *= *(?:"[^"]*"|\w+)$/;
const SWITCH = /^(?:"\w*"|\w+)/;
const OPENING = /^[[{]/;

/** Changes single settings of a configuration in HCL, and keeps the rest of its text. Paths are keys joined by dots. */
export class ConfigEditor {
  #text: string;

  constructor(text: string) {
    this.#text = text;
  }

  get text(): string {
    return this.#text;
  }

  /** @throws HCL_SYNTAX, as all methods do */
  has(path: string): boolean {
    return this.#find(path).length > 0;
  }

  /** Changes the strings in a setting or a block, if the file has it. */
  replace(path: string, change: (text: string) => string): void {
    for (const { text, at } of this.#find(path).flatMap(stringsIn).toReversed()) {
      if (change(text) !== text) this.#splice(at, QUOTED, JSON.stringify(change(text)));
    }
  }

  set(path: string, value: string): void {
    if (this.has(path)) this.replace(path, () => value);
    else this.#add(path, `= ${JSON.stringify(value)}`);
  }

  setSwitch(path: string, isOn: boolean): void {
    if (!this.has(path)) this.#add(path, `= ${isOn}`);
    for (const { at } of this.#find(path).toReversed()) this.#splice(at, SWITCH, String(isOn));
  }

  /** Deletes a setting that has a line of its own. */
  unset(path: string): void {
    const lines = new Set(this.#find(path).map(({ at }) => at.line - 1));
    const isKept = (line: string, index: number): boolean => !lines.has(index) || !OWN_LINE.test(line.trim());
    this.#text = this.#text.split('\n').filter(isKept).join('\n');
  }

  /** Puts items at the start of a list, and removes the obsolete ones. */
  prepend(path: string, items: readonly string[], obsolete: readonly string[]): void {
    if (!this.has(path)) this.#add(path, '= []');
    for (const { text, at } of this.#find(path).flatMap(stringsIn).toReversed()) {
      if (items.includes(text) || obsolete.includes(text)) this.#splice(at, LIST_ITEM, '');
    }
    const list = this.#find(path).at(-1);
    if (list?.kind !== 'list') throw new Error(`${path} must be a list`);
    const added = items.map((item) => JSON.stringify(item)).join(', ');
    this.#splice(list.at, OPENING, `[${added}${list.items.length > 0 ? ', ' : ''}`);
  }

  #add(path: string, rest: string): void {
    const keys = path.split('.');
    const entry = `${'  '.repeat(keys.length - 1)}${keys.at(-1)} ${rest}`;
    const parent = keys.slice(0, -1).join('.');
    if (parent !== '' && !this.has(parent)) this.#add(parent, `{\n${'  '.repeat(keys.length - 2)}}`);
    const block = this.#find(parent).at(-1);
    if (block === undefined) this.#text += `\n${entry}\n`;
    else this.#splice(block.at, OPENING, `{\n${entry}`);
  }

  #find(path: string): readonly Hcl1Value[] {
    let found: readonly Hcl1Value[] = [parseHcl1(this.#text)];
    for (const name of path.split('.')) {
      const entries = found.flatMap((each) => (each.kind === 'object' ? each.entries : []));
      found = entries.filter(({ key }) => key === name).map(({ value }) => value);
    }
    return found;
  }

  #splice({ line, column }: Position, pattern: RegExp, replacement: string): void {
    const lines = this.#text.split('\n');
    const characters = Array.from(lines[line - 1] ?? '');
    const [before, rest] = [characters.slice(0, column - 1).join(''), characters.slice(column - 1).join('')];
    this.#text = lines.with(line - 1, before + rest.replace(pattern, () => replacement)).join('\n');
  }
}

function stringsIn(value: Hcl1Value): readonly Extract<Hcl1Value, { kind: 'string' }>[] {
  if (value.kind === 'object') return value.entries.flatMap((entry) => stringsIn(entry.value));
  if (value.kind === 'list') return value.items.flatMap(stringsIn);
  return value.kind === 'string' ? [value] : [];
}
