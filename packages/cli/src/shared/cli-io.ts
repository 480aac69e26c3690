/** The user's terminal, for remote commands. */
export interface UserTerminal {
  readonly size: () => { readonly height: number; readonly width: number };
  /** Calls back whenever the size has changed. @returns a function that unsubscribes */
  readonly onResize: (callback: () => void) => () => void;
  /** Sets raw mode, in which keys arrive unbuffered and uninterpreted, including Ctrl-C. */
  readonly setRaw: (isRaw: boolean) => void;
}

/** Streams, environment and signals of the command line's process. */
export interface CliIo {
  /** Commands get a version that escapes control characters in strings, and passes bytes on unchanged. */
  readonly writeOut: (text: string | Uint8Array) => void;
  /** Whether standard output is a terminal. */
  readonly isTerminal: boolean;
  /** Whether standard input is a terminal, so that the user can answer questions; default false. */
  readonly isInputTerminal?: boolean;
  readonly writeError: (text: string | Uint8Array) => void;
  /** Resolves when the output written so far has been flushed. */
  readonly written: () => Promise<void>;
  /** Handles interrupts with a callback instead of ending the process. @returns a function that restores the default */
  readonly onInterrupt: (callback: () => void) => () => void;
  /** Calls back if the process is about to end because nothing is left to wait for. */
  readonly onIdle?: (callback: () => void) => void;
  /** Standard input; can only be read once. */
  readonly input: () => AsyncIterable<Uint8Array>;
  /** Present if both input and output are a terminal. */
  readonly terminal?: UserTerminal;
  /** Opens a page in the user’s browser. */
  readonly openPage: (url: string) => Promise<void>;
  readonly environment: Readonly<Record<string, string | undefined>>;
  /**
   * Narrows `STEPPE_EXTENSIONS` to the paths whose commands collide with built-in ones, without loading them into this
   * process.
   */
  readonly probeExtensions?: (
    paths: string,
  ) => Promise<{ readonly usable: string; readonly problems: readonly string[] }>;
  /** Whether the command asks an agent for its version before its first request. */
  readonly checksVersion?: boolean;
  /** Runs an agent in the foreground; resolves with its exit code. */
  readonly runAgentCommand: (args: readonly string[]) => Promise<number>;
}
