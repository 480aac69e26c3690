import { UnexpectedResponse } from '@steppe/api';
import { useEffect, useRef, useState } from 'preact/hooks';
import { problemOf } from '../data/use-live.js';
import { whileConnected } from '../data/while-connected.js';

/** Enough to look back; older lines are dropped, so that memory stays bounded. */
const MAX_LINES = 5_000;
/** Of longer lines, the end is shown: some programs print for days without a newline. */
const MAX_LENGTH = 100_000;
/** ANSI escape sequences. */
const FOR_TERMINALS = new RegExp(String.raw`${'\u001B'}\[[\d;?]*[A-Za-z]`, 'g');
/** Lines are drawn at most this often, milliseconds. */
const DRAW_MS = 100;
/** Distance from the end that counts as the end, pixels. */
const NEAR = 30;
/** Delay before reconnecting, milliseconds. */
const PAUSE_MS = 3_000;

interface LineViewProps {
  /** What the lines are, for screen readers. */
  readonly name: string;
  /** Opens the stream of text. Called again when `source` changes. */
  readonly open: (signal: AbortSignal) => AsyncIterable<string>;
  readonly source: string;
}

/** Whether an error is transient. A refusal would be repeated, but an unreachable node may return. */
const canPass = (error: unknown): boolean =>
  !(error instanceof UnexpectedResponse) || error.status >= 500 || error.status === 404;

/** Live text with search and pause. It follows the end until the user scrolls up, and then stays as it is. */
export function LineView({ name, open, source }: LineViewProps) {
  const [lines, setLines] = useState<readonly string[]>([]);
  const [problem, setProblem] = useState<string>();
  const [isPaused, setPaused] = useState(false);
  const [search, setSearch] = useState('');
  const box = useRef<HTMLPreElement>(null);
  const [isAtEnd, setAtEnd] = useState(true);
  const lastTop = useRef(0);

  useEffect(() => {
    const leave = new AbortController();
    const all: string[] = [''];
    let timer: number | undefined;
    const draw = (): void => {
      timer = undefined;
      setLines([...all]);
    };
    setLines([]);
    setProblem(undefined);
    // The source changed: reset the view.
    setPaused(false);
    setAtEnd(true);
    const read = async (signal: AbortSignal): Promise<void> => {
      // The agent sends the last lines again.
      all.splice(0, all.length, '');
      for await (const text of open(signal)) {
        const added = `${all.pop() ?? ''}${text}`.split('\n');
        all.push(...added.map((line) => line.replaceAll(FOR_TERMINALS, '').slice(-MAX_LENGTH)));
        if (all.length > MAX_LINES) all.splice(0, all.length - MAX_LINES);
        timer ??= window.setTimeout(draw, DRAW_MS);
        setProblem(undefined);
      }
    };
    let again: number | undefined;
    const follow = (signal: AbortSignal): void =>
      void read(signal).catch((error: unknown) => {
        if (signal.aborted) return;
        setProblem(problemOf(error));
        if (canPass(error)) again = window.setTimeout(() => signal.aborted || follow(signal), PAUSE_MS);
      });
    whileConnected(follow, leave.signal);
    return () => {
      leave.abort();
      window.clearTimeout(timer);
      window.clearTimeout(again);
    };
  }, [source]);
  const shown = useRef<readonly string[]>([]);
  // Otherwise, the lines would move away while somebody reads them.
  if (!isPaused && isAtEnd) shown.current = lines;
  const found =
    search === '' ? shown.current : shown.current.filter((line) => line.toLowerCase().includes(search.toLowerCase()));
  useEffect(() => {
    if (isAtEnd && box.current !== null) box.current.scrollTop = box.current.scrollHeight;
  }, [found.length, lines, isAtEnd]);

  return (
    <div class="lines">
      <div class="filters">
        <label>
          Search <input type="search" value={search} onInput={({ currentTarget }) => setSearch(currentTarget.value)} />
        </label>
        <button aria-pressed={isPaused} onClick={() => setPaused(!isPaused)}>
          Pause
        </button>
      </div>
      {problem === undefined ? null : (
        <p class="problem" role="alert">
          {problem}
        </p>
      )}
      <pre
        ref={box}
        tabIndex={0}
        role="log"
        aria-label={name}
        aria-live="off"
        onScroll={({ currentTarget: { scrollTop, scrollHeight, clientHeight } }) => {
          // New lines may come before the event, so that only the direction tells what the user wants.
          if (scrollHeight - scrollTop - clientHeight < NEAR) setAtEnd(true);
          else if (scrollTop < lastTop.current) setAtEnd(false);
          lastTop.current = scrollTop;
        }}
      >
        {found.length > 0 ? (
          found.join('\n')
        ) : problem === undefined ? (
          <span class="quiet">{shown.current.length === 0 ? 'No output yet' : 'No line contains this text.'}</span>
        ) : null}
      </pre>
    </div>
  );
}

/** Decodes base64 frames, which may split a multi-byte character. */
export async function* textOf(frames: AsyncIterable<{ readonly Data?: string }>): AsyncGenerator<string> {
  const decoder = new TextDecoder();
  for await (const { Data = '' } of frames) {
    yield decoder.decode(
      Uint8Array.from(atob(Data), (character) => character.codePointAt(0) ?? 0),
      { stream: true },
    );
  }
}
