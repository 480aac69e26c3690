import { ConnectionFailed } from '@steppe/api';
import type { Terminal } from '@xterm/xterm';
import { Play, SquareTerminal } from 'lucide-preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { problemOf } from '../data/problem-of.js';
import type { TaskAction } from '../data/task-actions.js';
import { useQuery } from '../data/use-query.js';
import { commandWords } from './command-words.js';
import { Empty } from './empty.js';
import { runInTerminal, type Program } from './terminal-session.js';

const SHELL = '/bin/sh';
/** Keys that on-screen keyboards lack. */
const KEYS = {
  Esc: '\u001B',
  Tab: '\t',
  'Ctrl+C': '\u0003',
  'Ctrl+D': '\u0004',
  '↑': '\u001B[A',
  '↓': '\u001B[B',
} as const;
/** Storage key of the screen reader mode. */
const ALOUD_KEY = 'steppe.terminal-aloud';

interface End {
  readonly text: string;
  readonly isProblem: boolean;
}

const endOf = (code: number): End => ({
  text: code === 0 ? 'The command has exited.' : `The command exited with code ${code}.`,
  isProblem: false,
});

function problemWith(error: unknown): End {
  const text =
    error instanceof ConnectionFailed
      ? 'The agent cannot be reached. A proxy in front of it must forward WebSockets.'
      : problemOf(error);
  return {
    text: text === 'Permission denied' ? 'Your token does not allow running commands in this task.' : text,
    isProblem: true,
  };
}

interface SessionProps {
  readonly program: Program;
  readonly onEnd: () => void;
  readonly onClose: () => void;
}

/** A terminal with one program, which is stopped when this component unmounts. */
function Session({ program, onEnd, onClose }: SessionProps) {
  const box = useRef<HTMLDivElement>(null);
  const next = useRef<HTMLButtonElement>(null);
  const terminal = useRef<Terminal>();
  const [end, setEnd] = useState<End>();
  const [isAloud, setAloud] = useState(localStorage.getItem(ALOUD_KEY) === 'yes');
  useEffect(() => {
    const over = new AbortController();
    const { signal } = over;
    const run = async (): Promise<End> => {
      const { openScreen } = await import('./terminal-screen.js');
      if (signal.aborted || box.current === null) return endOf(0);
      terminal.current = openScreen(box.current, { leave: () => next.current?.focus(), signal });
      terminal.current.options.screenReaderMode = isAloud;
      terminal.current.focus();
      box.current.scrollIntoView({ block: 'nearest' });
      return endOf(await runInTerminal(terminal.current, program, signal));
    };
    const untilEnd = async (): Promise<void> => {
      const how = await run().catch(problemWith);
      if (signal.aborted) return;
      if (terminal.current !== undefined) terminal.current.options.disableStdin = true;
      setEnd(how);
      onEnd();
    };
    void untilEnd();
    return () => over.abort();
  }, []);
  const changeAloud = (isWanted: boolean): void => {
    setAloud(isWanted);
    localStorage.setItem(ALOUD_KEY, isWanted ? 'yes' : 'no');
    if (terminal.current !== undefined) terminal.current.options.screenReaderMode = isWanted;
  };
  const press = (input: string): void => {
    terminal.current?.input(input);
    terminal.current?.focus();
  };
  return (
    <>
      <div
        ref={box}
        class="screen"
        role="group"
        aria-label={`Terminal in ${program.task}`}
        aria-describedby="terminal-help"
      />
      <div class="actions keys">
        {Object.entries(KEYS).map(([name, input]) => (
          <button key={name} disabled={end !== undefined} onClick={() => press(input)}>
            {name}
          </button>
        ))}
      </div>
      <p class={end?.isProblem ? 'problem' : 'terminal-end'} role="status">
        {end?.text}
      </p>
      <div class="actions">
        <button ref={next} onClick={onClose}>
          Close terminal
        </button>
        <label>
          <input
            type="checkbox"
            checked={isAloud}
            onChange={({ currentTarget }) => changeAloud(currentTarget.checked)}
          />{' '}
          Screen reader
        </label>
        <span class="quiet terminal-help" id="terminal-help" hidden={end !== undefined}>
          <kbd>Ctrl</kbd>+<kbd>Shift</kbd>+<kbd>Enter</kbd> moves the focus out. Closing the terminal or this page stops
          the command.
        </span>
      </div>
    </>
  );
}

interface TerminalPartProps {
  /** Id of the allocation. */
  readonly id: string;
  /** Names of the running tasks. */
  readonly tasks: readonly string[];
  /** Id of the job, and the actions that it describes for its tasks. */
  readonly job: string;
  readonly actions: readonly TaskAction[];
}

/** Executes commands in tasks. A link to this page can name task and program; it is the user who starts them. */
export function TerminalPart({ id, tasks, job, actions }: TerminalPartProps) {
  const [{ terminal: linked, program: linkedProgram = SHELL, action: linkedAction }, change] = useQuery();
  const [chosen, setTask] = useState(linked);
  const [command, setCommand] = useState(linkedProgram);
  const [problem, setProblem] = useState<string>();
  const [session, setSession] = useState<{
    readonly program: Program;
    readonly count: number;
    readonly isTerminal: boolean;
  }>();
  const button = useRef<HTMLButtonElement>(null);
  useEffect(() => {
    // The title of the page takes the focus first.
    if (linked !== undefined || linkedAction !== undefined) setTimeout(() => button.current?.focus());
  }, []);
  const task = chosen ?? tasks[0];
  if (tasks.length === 0 && session === undefined) {
    return (
      <Empty icon={SquareTerminal} title="No task is running.">
        <p>A terminal needs a running task. Logs and files stay until the allocation is garbage collected.</p>
      </Empty>
    );
  }
  const isOpen = session?.isTerminal === false;

  const remember = (shown: Readonly<Partial<Record<'terminal' | 'program' | 'action', string>>>): void => {
    change({ terminal: '', program: '', action: '', ...shown }, { replace: true });
  };
  const show = (program: Program): void => {
    setProblem(undefined);
    // The task may end before its program is closed.
    setTask(program.task);
    setSession({ program, count: (session?.count ?? 0) + 1, isTerminal: false });
  };
  const open = (): void => {
    try {
      const words = commandWords(command);
      if (task === undefined || words.length === 0) return;
      remember({ terminal: task, program: command });
      show({ id, task, command: words });
    } catch (error) {
      setProblem(problemOf(error));
      setSession(undefined);
    }
  };
  const close = (): void => {
    setSession(undefined);
    remember({});
    button.current?.focus();
  };
  return (
    <>
      <form
        class="filters"
        onSubmit={(event) => {
          event.preventDefault();
          open();
        }}
      >
        <label>
          Task{' '}
          <select value={task} disabled={isOpen} onChange={({ currentTarget }) => setTask(currentTarget.value)}>
            {[...new Set(task === undefined ? tasks : [task, ...tasks])].toSorted().map((name) => (
              <option key={name}>{name}</option>
            ))}
          </select>
        </label>
        <label>
          Program{' '}
          <input
            class="terminal-program"
            required
            value={command}
            disabled={isOpen}
            onInput={({ currentTarget }) => setCommand(currentTarget.value)}
          />
        </label>
        <button class="primary" ref={linkedAction === undefined ? button : null} disabled={isOpen}>
          <SquareTerminal />
          Open terminal
        </button>
      </form>
      {actions.length === 0 ? null : (
        <p class="actions">
          <span class="quiet">Actions of the job</span>
          {actions.map((action) => (
            <button
              key={`${action.task} ${action.name}`}
              ref={linkedAction === action.name ? button : null}
              disabled={isOpen || !tasks.includes(action.task)}
              onClick={() => {
                remember({ terminal: action.task, action: action.name });
                show({ id, task: action.task, job, action: action.name });
              }}
            >
              <Play />
              {action.name}
            </button>
          ))}
        </p>
      )}
      {problem === undefined ? null : (
        <p class="problem" role="alert">
          {problem}
        </p>
      )}
      {session === undefined ? (
        <p class="terminal-idle">The program runs in the task, with its environment and files.</p>
      ) : (
        <Session
          key={session.count}
          program={session.program}
          onEnd={() => setSession((last) => last && { ...last, isTerminal: true })}
          onClose={close}
        />
      )}
    </>
  );
}
