import { ArrowDownToLine, Pause } from 'lucide-preact';
import type { ComponentChildren, ComponentType, VNode } from 'preact';
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { counted } from '../data/units.js';
import { fold } from './logs/fold.js';
import { LIVE, searchLines, type Line } from './logs/line-buffer.js';
import { LineText } from './logs/line-text.js';

/** Distance from the end that counts as the end, pixels. */
const NEAR = 30;
/** More lines make each update slow. The search covers all that are kept. */
const PAGE = 1_000;

const LiveRule = () => <div class="line-rule">New output, in order of arrival</div>;

interface LineViewProps<O> {
  /** What the lines are, for screen readers. */
  readonly name: string;
  /** Another value ends a pause. */
  readonly view: string;
  readonly lines: readonly Line<O>[];
  /** Shown before each line, with its origin as props. */
  readonly prefix?: ComponentType<O>;
  /** Whether a rule separates earlier output from what has arrived since. */
  readonly marksLive?: boolean;
  /** Whether each writer's earlier output is shortened until the user asks for it. */
  readonly folds?: boolean;
  /** Why lines may be missing. */
  readonly problems: readonly string[];
  /** Shown without lines. */
  readonly nothing: string;
  /** Controls before the search field. */
  readonly filters: ComponentChildren;
}

/** Live text with search and pause. It follows the end until the user scrolls up, and then stays as it is. */
export function LineView<O extends object>(props: LineViewProps<O>) {
  const { name, view, lines, prefix: Prefix, marksLive = false, folds = false, problems, nothing, filters } = props;
  const [isPaused, setPaused] = useState(false);
  const [isAtEnd, setAtEnd] = useState(true);
  const [search, setSearch] = useState('');
  const [limit, setLimit] = useState(PAGE);
  const [unfolded, setUnfolded] = useState<readonly O[]>([]);
  const box = useRef<HTMLDivElement>(null);
  const lastTop = useRef(0);
  const follow = (): void => {
    setPaused(false);
    setAtEnd(true);
    setLimit(PAGE);
  };
  useEffect(() => {
    follow();
    setUnfolded([]);
  }, [view]);
  const isFollowing = !isPaused && isAtEnd;
  const kept = useRef(lines);
  // Otherwise, the lines would move away while somebody reads them.
  if (isFollowing) kept.current = lines;
  const { lines: found, hidden } = useMemo(() => {
    const all = search === '' ? kept.current : searchLines(kept.current, search);
    return fold(all, (origin) => folds && search === '' && !unfolded.includes(origin));
  }, [kept.current, search, folds, unfolded]);
  useLayoutEffect(() => {
    if (isAtEnd && box.current !== null) box.current.scrollTop = box.current.scrollHeight;
  }, [found, isAtEnd]);
  // Preact skips an element that it has drawn before.
  const drawn = useMemo(() => new WeakMap<Line<O>, VNode>(), [Prefix]);
  const draw = (line: Line<O>): VNode => {
    const element = drawn.get(line) ?? (
      <div key={line.id} class="line">
        {Prefix === undefined ? null : <Prefix {...line.origin} />}
        <LineText of={line} />
      </div>
    );
    drawn.set(line, element);
    return element;
  };
  const shown = found.slice(-limit);
  const unfold = (origin: O): void => {
    setAtEnd(false);
    setUnfolded([...unfolded, origin]);
    // The button is about to disappear.
    box.current?.focus({ preventScroll: true });
  };
  const firstLive = marksLive ? shown.findIndex(({ rank }) => rank === LIVE) : -1;
  const rows = shown.flatMap((line, at) => {
    const count = hidden.get(line);
    if (count !== undefined) {
      const button = (
        <div key={`before ${line.id}`} class="line">
          {Prefix === undefined ? null : <Prefix {...line.origin} />}
          <button onClick={() => unfold(line.origin)}>Show {counted(count, 'earlier line')}</button>
        </div>
      );
      return [button, draw(line)];
    }
    return at === firstLive && at > 0 ? [<LiveRule key="live" />, draw(line)] : [draw(line)];
  });

  return (
    <div class="lines">
      <div class="filters">
        {filters}
        <input
          type="search"
          aria-label="Search the lines"
          placeholder="Search"
          value={search}
          onInput={({ currentTarget }) => setSearch(currentTarget.value)}
        />
        <button onClick={isFollowing ? () => setPaused(true) : follow}>
          {isFollowing ? <Pause /> : <ArrowDownToLine />}
          {isFollowing ? 'Pause' : 'Follow'}
        </button>
      </div>
      <div role="status">
        {problems.map((problem) => (
          <p key={problem} class="note">
            {problem}
          </p>
        ))}
      </div>
      <div
        ref={box}
        class="line-box"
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
        {found.length > shown.length ? (
          <button onClick={() => setLimit(limit + PAGE)}>
            Show {counted(Math.min(PAGE, found.length - shown.length), 'earlier line')}
          </button>
        ) : null}
        {rows}
        {rows.length > 0 || (problems.length > 0 && kept.current.length === 0) ? null : (
          <p class="line-nothing">
            {kept.current.length === 0
              ? nothing
              : 'No line contains this text. Only the lines of this view were searched.'}
          </p>
        )}
      </div>
    </div>
  );
}
