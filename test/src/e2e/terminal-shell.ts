import { spawn, type ChildProcess } from 'node:child_process';

/** Prints the edited line when Ctrl-G is typed. */
const SHOW_LINE = {
  bash: `bind -x '"\\C-g": printf "LINE<%s>\\n" "$READLINE_LINE"'`,
  zsh: `show-line() { print -r -- "LINE<$BUFFER>" }; zle -N show-line; bindkey '^G' show-line`,
  fish: `bind \\cg 'printf "LINE<%s>\\n" (commandline | string collect)'`,
} as const;

export type ShellName = keyof typeof SHOW_LINE;

/** Line of a start-up file that a {@link TerminalShell} needs. */
export const showLine = (shell: ShellName): string => `${SHOW_LINE[shell]}\n`;

/** A shell with its own terminal, which a test types into. */
export class TerminalShell {
  readonly #child: ChildProcess;
  #output = '';
  #wake = (): void => undefined;

  constructor(shell: ShellName, { home, cwd, environment }: Place) {
    this.#child = spawn('script', ['-qfec', `${shell} -i`, '/dev/null'], {
      cwd,
      env: { PATH: process.env['PATH'], TERM: 'xterm', LANG: 'C.UTF-8', HOME: home, ...environment },
      stdio: ['pipe', 'pipe', 'inherit'],
    });
    this.#child.stdout?.setEncoding('utf8').on('data', (text: string) => {
      this.#output += text;
      this.#wake();
    });
  }

  /** Types a text and the tab key into an empty line. @returns the line that this gives */
  async complete(text: string): Promise<string> {
    this.#output = '';
    // Ctrl-U empties the line.
    this.#child.stdin?.write(`\u0015${text}\t\u0007`);
    for (;;) {
      const line = /LINE<([^\r\n]*)>\r?\n/.exec(this.#output)?.[1];
      if (line !== undefined) return line;
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
  }

  async stop(): Promise<void> {
    const ended = new Promise((resolve) => this.#child.once('close', resolve));
    this.#child.kill('SIGKILL');
    await ended;
  }
}

interface Place {
  readonly home: string;
  readonly cwd: string;
  readonly environment?: Readonly<Record<string, string>>;
}
