/** An entry of `retry_join` that is looked up. Its arguments and settings may be secrets. */
export type JoinQuery =
  | { readonly kind: 'exec'; readonly program: string; readonly args: readonly string[] }
  | { readonly kind: 'provider'; readonly provider: string; readonly settings: JoinSettings };

export type JoinSettings = Readonly<Record<string, string>>;

/** Names appear in messages, so the pattern keeps out what may be the stray half of a secret. */
const NAME = /^[a-z][a-z\d_-]{0,30}$/;
const PAIR = /("[^\s"=]+"|[^\s"=]+)=("(?:[^"\\]|\\.)*"|'[^']*'|[^\s"']\S*)?(?:\s+|$)/sy;

/** No address contains `=`. */
export const isJoinQuery = (entry: string): boolean => entry.includes('=');

/** Parses `exec=…` or `provider=…`. @returns the problem, which quotes no value, if the entry is malformed */
export function parseJoinQuery(entry: string): JoinQuery | string {
  const text = entry.trim();
  if (text.startsWith('exec=')) {
    const [program = '', ...args] = text.slice('exec='.length).trim().split(/\s+/);
    if (program === '' || program.includes('=')) return 'exec= must be followed by a program';
    return { kind: 'exec', program, args };
  }
  const pairs = new Map<string, string>();
  for (PAIR.lastIndex = 0; PAIR.lastIndex < text.length; ) {
    const [, name = '', value = ''] = PAIR.exec(text) ?? [];
    const key = unquote(name);
    if (!NAME.test(key))
      return `pair ${pairs.size + 1} is not key=value with a key in lower case; put a value with spaces in double quotes`;
    if (pairs.has(key)) return `${key} is repeated`;
    pairs.set(key, unquote(value));
  }
  // Templates leave unset values empty.
  const { provider = '', ...settings } = Object.fromEntries([...pairs].filter(([, value]) => value !== ''));
  if (!NAME.test(provider)) return 'it needs provider=NAME in lower case, or must start with exec=';
  return { kind: 'provider', provider, settings };
}

function unquote(text: string): string {
  if (text.startsWith('"')) return text.slice(1, -1).replace(/\\(.)/gs, '$1');
  return text.startsWith("'") ? text.slice(1, -1) : text;
}
