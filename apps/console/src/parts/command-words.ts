/**
 * Splits a command into words, as shells do with spaces and quotes.
 * @throws an `Error` if a quote is not closed
 */
export function commandWords(command: string): readonly string[] {
  const words = command.match(/(?:[^\s"']|"[^"]*"|'[^']*'|["'])+/g) ?? [];
  return words.map((word) =>
    word.replaceAll(/"([^"]*)"|'([^']*)'|["']/g, (part, double?: string, single?: string) => {
      if (part.length === 1) throw new Error(`The command has an unclosed ${part}`);
      return double ?? single ?? '';
    }),
  );
}
