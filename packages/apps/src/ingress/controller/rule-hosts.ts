// Traefik's rules are expressions of Go. Whatever could hide a parenthesis from this parser, such as a comment, is refused.

const TOKEN = /\s*(`[^`]*`|"(?:[^"\\\n]|\\.)*"|[A-Za-z]+|&&|\|\||[!(),])/gy;
const MAX_DEPTH = 100;

/** The hosts to which a rule is confined, or `any`. */
export type Hosts = readonly string[] | 'any';

/** `undefined` if the rule is malformed. */
export function hostsOfRule(rule: string): Hosts | undefined {
  const matches = [...rule.matchAll(TOKEN)];
  const tokens = matches.map(([, token = '']) => token).toReversed();
  let isValid = matches.reduce((length, [text]) => length + text.length, 0) === rule.trimEnd().length;
  const take = (token: string): boolean => tokens.at(-1) === token && tokens.pop() !== undefined;
  const expect = (pattern: RegExp): string => {
    const token = tokens.pop() ?? '';
    isValid &&= pattern.test(token);
    return token;
  };
  const listOf = <T>(separator: string, read: () => T): readonly T[] => {
    const all = [read()];
    while (take(separator)) all.push(read());
    return all;
  };
  const alternatives = (depth: number): Hosts => {
    const all = listOf('||', () => listOf('&&', () => term(depth + 1)).find((each) => each !== 'any') ?? 'any');
    return all.includes('any') ? 'any' : all.flat();
  };
  const term = (depth: number): Hosts => {
    if (depth < MAX_DEPTH && take('!')) {
      term(depth + 1);
      return 'any';
    }
    const hosts = depth < MAX_DEPTH && take('(') ? alternatives(depth) : matcher();
    expect(/^\)/);
    return hosts;
  };
  const matcher = (): Hosts => {
    const isHost = /^host(?:sni)?$/i.test(expect(/^[A-Za-z]/));
    expect(/^\(/);
    const values = listOf(',', () => expect(/^[`"]/).slice(1, -1));
    return isHost && values.every((each) => /^[\w-]+(?:\.[\w-]+)*$/.test(each))
      ? values.map((each) => each.toLowerCase())
      : 'any';
  };
  const hosts = alternatives(0);
  return isValid && tokens.length === 0 ? hosts : undefined;
}
