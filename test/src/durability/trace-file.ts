import { eventually } from '@steppe/testing';
import { readFileSync } from 'node:fs';
import { parseTrace, type SystemCall } from './system-calls.js';

/** The file to which strace is writing. */
export class TraceFile {
  readonly path: string;
  #text = '';
  #calls: readonly SystemCall[] = [];

  constructor(path: string) {
    this.path = path;
  }

  /** The calls that have succeeded so far. */
  read(): readonly SystemCall[] {
    const text = readFileSync(this.path, 'latin1');
    if (text.length !== this.#text.length) [this.#text, this.#calls] = [text, parseTrace(text)];
    return this.#calls;
  }

  /** The lines so far, with the unfinished one of a call in progress. Calls that begin later start at or after this. */
  countLines(): number {
    return readFileSync(this.path, 'latin1').trimEnd().split('\n').length;
  }

  /** Resolves with the first call that matches. strace completes its line after the effect of the call can be seen. */
  waitFor(matches: (call: SystemCall) => boolean): Promise<SystemCall> {
    return eventually(() => {
      const call = this.read().find(matches);
      if (call === undefined) throw new Error(`the trace has no call that matches ${matches.toString()}`);
      return call;
    });
  }
}
