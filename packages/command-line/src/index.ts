/**
 * The command line of a program with a table of flags: its help text, and its completion in bash, zsh and fish.
 * @packageDocumentation
 */
export { commandCandidates } from './completion/command-candidates.js';
export type { Completed, NameSource } from './completion/command-candidates.js';
export type { TypedLine } from './completion/typed-line.js';
export { answerShell } from './program/answer-shell.js';
export type { CompletingProgram } from './program/answer-shell.js';
export { runProgram } from './program/run-program.js';
export type { Program } from './program/run-program.js';
export { flagHelp } from './text/flag-help.js';
export { shellWord } from './text/shell-word.js';
