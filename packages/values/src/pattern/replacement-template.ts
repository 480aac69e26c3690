const REFERENCE = /\$(?:(\$)|\{([\p{L}\p{Nd}_]+)\}|([\p{L}\p{Nd}_]+))/gu;
const NUMBER = /^(?:0|[1-9][0-9]{0,8})$/;

/** The groups that a template can refer to. */
interface Groups {
  /** Number of groups in the pattern, without the match itself. */
  readonly groups: number;
  readonly names: Readonly<Record<string, number>>;
}

/**
 * Parses a replacement template of Go's `regexp` into literal strings and group numbers. A dollar sign without a
 * reference is literal, and an unknown group results in an empty string.
 */
export function readTemplate(template: string, { groups, names }: Groups): readonly (string | number)[] {
  const parts: (string | number)[] = [];
  let end = 0;
  for (const found of template.matchAll(REFERENCE)) {
    parts.push(template.slice(end, found.index));
    end = found.index + found[0].length;
    const name = found[2] ?? found[3];
    if (name === undefined) parts.push('$');
    else if (!NUMBER.test(name)) parts.push((Object.hasOwn(names, name) ? names[name] : undefined) ?? '');
    else if (Number(name) <= groups) parts.push(Number(name));
  }
  return [...parts, template.slice(end)];
}
