export interface KeyPress {
  readonly key: string;
  /** Whether Ctrl or Cmd is down. */
  readonly hasCommand: boolean;
  /** Whether the focus is in a field, an editor or a terminal. */
  readonly isTyping: boolean;
  /** Milliseconds since the previous key, if that began a sequence. */
  readonly sinceGoMs: number | undefined;
}

/** `begin` begins a sequence, and `go` ends it. */
type Intent = 'palette' | 'help' | 'begin' | 'go';

const SEQUENCE_MS = 2_000;

/** What a key means; `undefined` if it is not a shortcut. */
export function intentOf({ key, hasCommand, isTyping, sinceGoMs = Infinity }: KeyPress): Intent | undefined {
  if (hasCommand) return key.toLowerCase() === 'k' ? 'palette' : undefined;
  if (isTyping) return undefined;
  if (key === '/') return 'palette';
  if (key === '?') return 'help';
  if (key === 'g') return 'begin';
  return sinceGoMs <= SEQUENCE_MS ? 'go' : undefined;
}
