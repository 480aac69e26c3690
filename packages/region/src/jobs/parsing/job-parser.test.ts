import { beforeEach, expect, test } from '@jest/globals';
import { SimClock } from '@steppe/testing';
import { JobParser } from './job-parser.js';
import { parseJobSource } from './parse-job-source.js';
import type { FromParserThread, ParserThreadPort, ParseRequest } from './parser-messages.js';

/** A parser thread that runs in the test's thread. It never answers the source `endless`. */
class InProcessParser implements ParserThreadPort {
  isOver = false;
  #listener: (message: FromParserThread) => void = () => undefined;
  #exit: (reason: string) => void = () => undefined;

  post(request: ParseRequest): void {
    if (request.source === 'endless') return;
    if (request.source === 'huge') this.#exit('out of memory');
    else queueMicrotask(() => this.#listener({ kind: 'answer', answer: parseJobSource(request) }));
  }

  onMessage(listener: (message: FromParserThread) => void): void {
    this.#listener = listener;
    queueMicrotask(() => listener({ kind: 'ready' }));
  }

  onExit(listener: (reason: string) => void): void {
    this.#exit = listener;
  }

  async end(): Promise<void> {
    this.isOver = true;
    this.#exit('exit code 1');
  }
}

const clock = new SimClock();
let threads: InProcessParser[];
let parser: JobParser;
beforeEach(() => {
  threads = [];
  const spawn = (): ParserThreadPort => {
    const thread = new InProcessParser();
    threads.push(thread);
    return thread;
  };
  parser = new JobParser({ spawn, clock });
});

const parse = (source: string, rest: Partial<ParseRequest> = {}) =>
  parser.parse({ source, variables: '', isFilled: false, isPretty: false, ...rest });
const readId = async (answer: ReturnType<typeof parse>): Promise<unknown> => {
  const { json } = (await answer) as { readonly json: string };
  return (JSON.parse(json) as { readonly ID: unknown }).ID;
};

test('parses all files in one thread, which starts with the first file', async () => {
  expect(threads).toHaveLength(0);
  const answers = [parse('job "a" {}'), parse('job "b" {}')];
  expect(await Promise.all(answers.map(readId))).toEqual(['a', 'b']);
  expect(threads).toHaveLength(1);
  expect(clock.pending).toBe(0);
});

test('takes variables from the request, and fills in defaults on request', async () => {
  const source = 'variable "n" {}\njob "a" { name = var.n }';
  const answer = await parse(source, { variables: 'n = "web"\nother = 1', isFilled: true });
  expect(JSON.parse((answer as { readonly json: string }).json)).toMatchObject({ Name: 'web', Type: 'service' });
});

test('reports a parse error with its position', async () => {
  expect(await parse('job "a" { cuont = 1 }')).toEqual({ problem: expect.stringContaining('input.hcl:1,11-16') });
});

test('ends the thread after two seconds, and parses the next file in a new one', async () => {
  const endless = expect(parse('endless')).rejects.toThrow('Failed to parse job: timed out after 2 seconds');
  const next = readId(parse('job "b" {}'));
  await clock.advance(2_000);
  await endless;
  expect(await next).toBe('b');
  expect(threads.map(({ isOver }) => isOver)).toEqual([true, false]);
});

test('fails only the current file when the thread dies', async () => {
  await expect(parse('huge')).rejects.toThrow('Failed to parse job: out of memory');
  expect(await readId(parse('job "b" {}'))).toBe('b');
});

test('parses in the calling thread when threads are not available', async () => {
  parser = new JobParser({ spawn: undefined, clock });
  expect(await readId(parse('job "a" {}'))).toBe('a');
});
