// As much of the shell's grammar as start scripts use.

/** Cuts a line at a `#` that begins a word outside of quotes. */
export function withoutComment(line: string): string {
  let quote = '';
  let previous = ' ';
  for (const { 0: token, index } of line.matchAll(/\\?[^]/g)) {
    if (token === quote) quote = '';
    else if (quote === '' && /^["'`]$/.test(token)) quote = token;
    else if (quote === '' && token === '#' && /^[\s;]$/.test(previous)) return line.slice(0, index).trimEnd();
    previous = token;
  }
  return line.trimEnd();
}

/** Splits a script at each `&&` and `;` outside of quotes and parentheses. */
export function splitCommands(script: string): readonly string[] {
  const commands = [''];
  let quote = '';
  let depth = 0;
  for (const [token] of (script.includes('\n') ? script : withoutComment(script)).matchAll(/&&|\\?[^]/g)) {
    if (token === quote) quote = '';
    else if (quote === '' && /^["'`]$/.test(token)) quote = token;
    else if (quote === '' && /^[(){}]$/.test(token)) depth += '({'.includes(token) ? 1 : -1;
    if (quote === '' && depth === 0 && (token === '&&' || token === ';')) commands.push('');
    else commands.push(`${commands.pop()}${token}`);
  }
  const all = commands.map((each) => each.trim()).filter((each) => each !== '');
  // The parts of a compound command mean nothing alone.
  return all.some((each) => /^(?:if|for|while|until|case)\s/.test(each)) ? [script] : all;
}

/** `undefined` if the command has operators or expansions. `$PORT` becomes a reference that the node resolves. */
export function splitWords(script: string): string[] | undefined {
  const words: string[] = [];
  let word: string | undefined;
  let quote = '';
  for (const [token] of `${script} `.matchAll(/\$PORT\b|\$\{PORT(?::-\d{1,5})?\}|[^]/g)) {
    if (token === quote) quote = '';
    else if (quote === "'") word = `${word}${token}`;
    else if ((quote === '' ? /^[$`\\&|;<>()]$/ : /^[$`\\]$/).test(token)) return undefined;
    else if (quote === '' && /\s/.test(token)) {
      if (word !== undefined) words.push(word);
      word = undefined;
    } else if (quote === '' && /["']/.test(token)) {
      quote = token;
      word ??= '';
    } else word = `${word ?? ''}${token.length > 1 ? '${NOMAD_PORT_http}' : token}`;
  }
  return quote === '' ? words : undefined;
}
