import { PARENT_SYNOPSES } from '../commands.js';
import { ALIASES, findCommand, wordsAfter } from './find-command.js';

/** Listed first in the overview. */
const COMMON = ['run', 'stop', 'status', 'alloc', 'job', 'node', 'agent'];

/** Usage text that lists what can follow the first words of a command, with one line for each group of commands. */
export function overview(group: readonly string[]): string {
  const usage = `Usage: ${['steppe', ...group].join(' ')} <command> [options] [arguments]\n`;
  const words = [...wordsAfter(group)].toSorted();
  if (group.length > 0) return `${usage}\nCommands:\n${rows(group, words)}`;
  const others = words.filter((word) => !COMMON.includes(word) && !ALIASES.has(word));
  return `${usage}\nCommon commands:\n${rows(group, COMMON)}\nOther commands:\n${rows(group, others)}`;
}

function rows(group: readonly string[], words: readonly string[]): string {
  const width = Math.max(...words.map((word) => word.length));
  return words.map((word) => `    ${word.padEnd(width)}  ${synopsis([...group, word])}\n`).join('');
}

function synopsis(words: readonly string[]): string {
  return PARENT_SYNOPSES.get(words.join(' ')) ?? findCommand(words)?.entry.synopsis ?? '';
}
