// Writes HCL in which every value stays text. Values can come from a job that somebody else has registered.

type Value = string | number | boolean | readonly string[];

/** Job files leave these references to nodes, so they need no escape. Anything else in braces would be an expression. */
const TEMPLATE_MARK = /%\{|\$\{(?!(?:NOMAD_\w{1,100}|attr\.[a-z.]{1,100}|secret\.env\.[A-Za-z_]\w{0,200}-\d{13})\})/g;

export function block(head: string, ...sections: readonly string[]): string {
  const body = sections.filter((section) => section !== '').join('\n\n');
  return body === '' ? `${head} {}` : `${head} {\n  ${body.replaceAll(/\n(?!\n)/g, '\n  ')}\n}`;
}

/** A block with a label. */
export const named = (type: string, label: string, ...sections: readonly string[]): string =>
  block(`${type} ${literal(label)}`, ...sections);

/** Leaves out those without a value. @param options - the keys of a block cannot be quoted, so they must be constants */
export function attributes(values: Readonly<Record<string, Value | undefined>>, { isBlock = false } = {}): string {
  const rows = Object.entries(values).flatMap(([key, value]) =>
    value === undefined
      ? []
      : { key: isBlock || (/^[a-z_]\w*$/i.test(key) && key !== 'for') ? key : literal(key), value },
  );
  const width = Math.max(...rows.map(({ key }) => key.length));
  return rows.map(({ key, value }) => `${key.padEnd(width)} = ${literal(value)}`).join('\n');
}

function literal(value: Value): string {
  if (typeof value === 'object') return `[${value.map(literal).join(',')}]`;
  if (typeof value !== 'string') return `${value}`;
  return (
    JSON.stringify(value)
      // HCL lacks these two escapes, and a sign before a mark would change its meaning.
      .replaceAll(/\\.|\$(?=\$)|%(?=%)/g, (token) => CODES[token] ?? token)
      .replaceAll(TEMPLATE_MARK, (mark) => `${mark.charAt(0)}${mark}`)
  );
}

const CODES: Readonly<Record<string, string>> = { '\\b': '\\u0008', '\\f': '\\u000c', $: '\\u0024', '%': '\\u0025' };
