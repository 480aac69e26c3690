// What the Copy button of a code block gives. A reader pastes it into a terminal or a file without looking.

const SHELLS: ReadonlySet<string> = new Set(['sh', 'bash', 'shell', 'zsh']);

/** The parts of a command line that decide where it ends. Quotes come first, because they hide the others. */
const PARTS =
  /'[^']*'|"(?:\\[^]|[^"\\])*"|\\[^]|<<<|<<-? *(?<quote>['"]?)(?<marker>\w+)\k<quote>|(?<=^|\s)(?<comment>#.*)|[^]/g;

/** @returns the commands of a block, `''` for sample output, and `undefined` for a file, which is copied as it is */
export function copiedText(language: string, block: string): string | undefined {
  if (language === '' || language === 'text') return '';
  if (SHELLS.has(language)) return commandsIn(block, '');
  // A `#` is root's prompt only in a block without `$`, because output can begin with it too.
  if (language === 'console') return commandsIn(block, /^\$ /m.test(block) ? '$ ' : '# ');
  return undefined;
}

function commandsIn(block: string, prompt: string): string {
  const commands: string[] = [];
  let rest = block;
  while (rest !== '') {
    if (rest.startsWith(prompt)) {
      const [command, following] = splitCommand(rest.slice(prompt.length));
      commands.push(command);
      rest = following;
    } else rest = rest.replace(/^[^\n]*\n?/, '');
  }
  return commands.filter((command) => command !== '').join('\n');
}

/** Splits off the first command with its here-documents. Comments are dropped, because an interactive zsh takes them for arguments. */
function splitCommand(text: string): readonly [command: string, rest: string] {
  const markers: string[] = [];
  let command = '';
  for (const { 0: part, index, groups } of text.matchAll(PARTS)) {
    if (groups?.['marker'] !== undefined) markers.push(groups['marker']);
    if (part === '\n' && !/(?:&&|\|)$/.test(command.trimEnd())) {
      const lines = text.slice(index + 1).split('\n');
      const end = markers.reduce(
        (from, marker) => 1 + lines.findIndex((line, at) => at >= from && line.replace(/^\t+/, '') === marker),
        0,
      );
      return [[command.trimEnd(), ...lines.slice(0, end)].join('\n'), lines.slice(end).join('\n')];
    }
    if (groups?.['comment'] === undefined) command += part;
  }
  return [command.trimEnd(), ''];
}
