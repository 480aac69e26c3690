import type { ApiClient } from '@steppe/api';
import { token } from '@steppe/runtime/di';
import type { FlagTable, FlagValues } from '@steppe/values';

/** Control characters in strings are escaped; bytes pass unchanged. */
interface Output {
  readonly write: (output: string | Uint8Array) => void;
}

/** What a command gets when it runs. */
export interface CliInvocation<Flags extends FlagTable = FlagTable> {
  /** The flags that were given. */
  readonly flags: FlagValues<Flags>;
  /** The arguments after the flags. */
  readonly args: readonly string[];
  /** Connects as built-in commands do: by `-address`, `-token`, `NOMAD_ADDR` and the other flags and variables. */
  readonly client: ApiClient;
  /** Can only be read once. */
  readonly stdin: AsyncIterable<Uint8Array>;
  readonly stdout: Output;
  readonly stderr: Output;
  /** Aborts at the first SIGINT or SIGTERM. If a command does not read this property, they end the process at once. */
  readonly signal: AbortSignal;
}

/** Contribution point: a command of the `steppe` program. Agents ignore it. */
export interface CliCommand<Flags extends FlagTable = FlagTable> {
  /** The words after `steppe`, such as `acme audit` or `job owners`. */
  readonly name: string;
  /** One line for the list of commands. */
  readonly synopsis: string;
  /** The same for its group, such as `acme`, unless that is built in. Default: the names of the group's commands. */
  readonly groupSynopsis?: string;
  /** The text of `-help`. Default: the synopsis. */
  readonly help?: string;
  /** Flags besides the connection flags, which every command has. */
  readonly flags?: Flags;
  /** The arguments as in the usage line, such as `<job> [<file>...]`. Their number is checked. Default: none. */
  readonly takes?: string;
  /** @returns the exit code, from 0 to 255; default 0. An error is printed, and gives exit code 1. */
  run(invocation: CliInvocation<Flags>): number | void | Promise<number | void>;
}
export const CliCommand = token<CliCommand>('@steppe/extension/CliCommand');

/** Infers the types of the flags that `run` gets. */
export function defineCommand<const Flags extends FlagTable>(command: CliCommand<Flags>): CliCommand {
  return command;
}
