import type { CommandTable } from './command-table.js';
import { ALIASES } from './command-table.js';

/** Listed first in the overview. */
const COMMON = ['run', 'stop', 'status', 'alloc', 'job', 'node', 'agent'];

/** Usage text that lists what can follow the first words of a command, with one line for each group of commands. */
export function overview(table: CommandTable, group: readonly string[]): string {
  const usage = `Usage: ${['steppe', ...group].join(' ')} <command> [options] [arguments]\n`;
  const words = [...table.wordsAfter(group)].toSorted();
  if (group.length > 0) return `${usage}\nCommands:\n${rows(table, group, words)}`;
  const others = words.filter((word) => !COMMON.includes(word) && !ALIASES.has(word));
  return `${usage}\nCommon commands:\n${rows(table, group, COMMON)}\nOther commands:\n${rows(table, group, others)}`;
}

function rows(table: CommandTable, group: readonly string[], words: readonly string[]): string {
  const width = Math.max(...words.map((word) => word.length));
  return words.map((word) => `    ${word.padEnd(width)}  ${table.synopsis([...group, word])}\n`).join('');
}
