import { machineInterfaces } from '@steppe/config';
import type { RestartLink } from '@steppe/domain/internal';
import { SystemClock, type Clock } from '@steppe/runtime';
import { captureProgram, withoutServiceVariables, type Environment } from '@steppe/runtime/internal';
import type { Interfaces } from '@steppe/values';
import { realpathSync } from 'node:fs';
import { hostname } from 'node:os';

/** What the program that offers the commands provides. */
interface ProgramHost {
  /** The version of Steppe. */
  readonly version: string;
  readonly environment: Environment;
  readonly writeOut: (text: string) => void;
  readonly writeError: (text: string) => void;
  readonly input: () => AsyncIterable<Uint8Array>;
  /** Finds etcd in a search path, or throws what is wrong with it. Absent in a program that cannot be a server. */
  readonly findEtcd?: (path: string) => Promise<string>;
  /** Announces a client's restart to the servers. If it is absent, they are not told. */
  readonly restartLink?: RestartLink;
}

/** The machine that is being set up, and its user. */
export interface SetupHost extends Omit<ProgramHost, 'writeOut' | 'writeError'> {
  readonly uid: number;
  readonly hostName: string;
  readonly clock: Clock;
  readonly interfaces: Interfaces;
  /** The real paths of Node.js and the program, and the arguments with which it runs an agent. */
  readonly agent: readonly [node: string, program: string, ...args: string[]];
  readonly print: (line: string) => void;
  readonly warn: (line: string) => void;
  /** Runs a program. One that is not installed fails like any other. */
  readonly run: (...command: readonly [string, ...string[]]) => Promise<{ isOk: boolean; output: string }>;
}

const COMMAND_TIMEOUT_MS = 300_000;

/** The machine of this process. */
export function createProcessHost({ writeOut, writeError, ...program }: ProgramHost): SetupHost {
  const env = withoutServiceVariables(program.environment);
  return {
    ...program,
    uid: process.getuid?.() ?? -1,
    hostName: hostname(),
    clock: new SystemClock(),
    interfaces: machineInterfaces,
    agent: [
      process.execPath,
      realpathSync(process.argv[1] ?? '.'),
      ...(program.findEtcd === undefined ? [] : ['agent']),
    ],
    print: (line) => writeOut(`${line}\n`),
    warn: (line) => writeError(`WARNING: ${line}\n`),
    run: (name, ...args) =>
      captureProgram(name, args, { env, timeoutMs: COMMAND_TIMEOUT_MS }).then(
        ({ stdout, stderr, failure }) => ({
          isOk: failure === undefined,
          output: `${stdout.toString()}${stderr}`.trim() || (failure === undefined ? '' : `${name}: ${failure}`),
        }),
        (error: Error) => ({ isOk: false, output: `${name}: ${error.message}` }),
      ),
  };
}
