import { formatRange } from '../diagnostics/diagnostic.js';
import type { Expression, Span, TemplatePart } from './nodes.js';
import { SyntaxProblem, type TokenReader } from './token-reader.js';

/** A part of a template before its directives are matched. */
export type TemplateItem = { readonly kind: 'text'; readonly text: string } | Sequence;
type Sequence = Span & {
  /** `${~` removes whitespace before the sequence, `~}` after it. */
  readonly trimsLeft: boolean;
  readonly trimsRight: boolean;
} & (
    | { readonly kind: 'interpolation'; readonly expression: Expression }
    | ({ readonly kind: 'directive' } & Directive)
  );
type Directive =
  | { readonly keyword: 'if'; readonly condition: Expression }
  | {
      readonly keyword: 'for';
      readonly key: string | undefined;
      readonly item: string;
      readonly collection: Expression;
    }
  | { readonly keyword: 'else' | 'endif' | 'endfor' };

/** Removes the indentation of a heredoc's least indented line from every line. Blank lines are ignored. */
export function flushIndentation(items: readonly TemplateItem[]): readonly TemplateItem[] {
  let least = Number.POSITIVE_INFINITY;
  forEachLineStart(items, (indentation) => {
    least = Math.min(least, indentation);
    return 0;
  });
  return least === 0 || least === Number.POSITIVE_INFINITY ? items : forEachLineStart(items, () => least);
}

/**
 * Visits the start of each non-blank line.
 * @param visit - receives the indentation, and returns the number of spaces to remove
 */
function forEachLineStart(
  items: readonly TemplateItem[],
  visit: (indentation: number) => number,
): readonly TemplateItem[] {
  let atLineStart = true;
  return items.map((item, index) => {
    if (item.kind !== 'text') {
      if (atLineStart) visit(0);
      atLineStart = false;
      return item;
    }
    const lines = item.text.split('\n');
    const isLast = (line: number): boolean => line === lines.length - 1;
    const changed = lines.map((line, number) => {
      if (number === 0 && !atLineStart) return line;
      const indentation = /^[^\S\n]*/.exec(line)?.[0].length ?? 0;
      const isBlank = indentation === line.length && (!isLast(number) || index === items.length - 1);
      // If a string ends after a newline, the start of the next line belongs to the following item.
      if (isBlank || (isLast(number) && line === '')) return line;
      return line.slice(visit(indentation));
    });
    atLineStart = lines.length > 1 && lines.at(-1) === '' ? true : atLineStart && item.text === '';
    return { kind: 'text', text: changed.join('\n') };
  });
}

/** Removes the whitespace that `~` markers refer to. */
export function trimItems(items: readonly TemplateItem[], isHeredoc: boolean): readonly TemplateItem[] {
  return items.flatMap((item, index): readonly TemplateItem[] => {
    if (item.kind !== 'text') return [item];
    const [before, after] = [items[index - 1], items[index + 1]];
    let { text } = item;
    if (before !== undefined && before.kind !== 'text' && before.trimsRight) {
      // In a heredoc, only up to the end of the line, so that the next line keeps its indentation.
      text = isHeredoc ? text.replace(/^[^\S\n]*\n?/, '') : text.trimStart();
    }
    if (after !== undefined && after.kind !== 'text' && after.trimsLeft) {
      text = isHeredoc ? withoutTrailingBlanks(text) : text.trimEnd();
    }
    return text === '' ? [] : [{ kind: 'text', text }];
  });
}

/** Removes trailing spaces, but keeps the last newline. */
function withoutTrailingBlanks(text: string): string {
  const line = text.lastIndexOf('\n') + 1;
  return text.slice(0, line) + text.slice(line).trimEnd();
}

/** Matches directives with their ends. @param end - end of the template, for errors */
export function structureOf(items: readonly TemplateItem[], reader: TokenReader, end: Span): readonly TemplatePart[] {
  let at = 0;
  type Open = Extract<TemplateItem, { readonly kind: 'directive' }>;

  /** Reads up to a directive that ends or divides the open one. */
  const parts = (
    open: Open | undefined,
    endings: readonly string[],
  ): { parts: readonly TemplatePart[]; ending: string } => {
    const found: TemplatePart[] = [];
    for (;;) {
      const item = items[at];
      at += 1;
      if (item === undefined) {
        if (open === undefined) return { parts: found, ending: '' };
        const place = formatRange({ source: reader.source, start: open.start, end: open.end });
        const { keyword } = open;
        throw new SyntaxProblem(
          reader.problem(
            end,
            'Unexpected end of template',
            `The ${keyword} directive at ${place} is missing its corresponding end${keyword} directive.`,
          ),
        );
      }
      if (item.kind !== 'directive') found.push(item);
      else if (endings.includes(item.keyword)) return { parts: found, ending: item.keyword };
      else found.push(directive(item));
    }
  };

  const directive = (open: Open): TemplatePart => {
    reader.enter();
    const part = matched(open);
    reader.leave();
    return part;
  };

  const matched = (open: Open): TemplatePart => {
    if (open.keyword === 'if') {
      const whenTrue = parts(open, ['else', 'endif']);
      const whenFalse = whenTrue.ending === 'else' ? parts(open, ['endif']).parts : [];
      return { kind: 'if', condition: open.condition, whenTrue: whenTrue.parts, whenFalse };
    }
    if (open.keyword === 'for') {
      const { key, item, collection } = open;
      return { kind: 'for', key, item, collection, parts: parts(open, ['endfor']).parts };
    }
    throw new SyntaxProblem(
      reader.problem(
        open,
        'Unexpected template directive',
        `There is no directive before it that this ${JSON.stringify(open.keyword)} could belong to.`,
      ),
    );
  };

  return parts(undefined, []).parts;
}
