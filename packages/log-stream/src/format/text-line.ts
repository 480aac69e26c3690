import type { RecordLevel } from '@steppe/runtime';
import { ListedRecord } from '../record/listed-record.js';
import type { LineFormat, LogRecord } from '../record/log-record.js';
import type { LocalTime } from './local-time.js';
import { escapeLines, textField } from './text-value.js';

/** Each label is seven columns wide. */
const LEVELS: Readonly<Record<RecordLevel, string>> = {
  trace: '[TRACE]',
  debug: '[DEBUG]',
  info: '[INFO] ',
  warn: '[WARN] ',
  error: '[ERROR]',
};

/**
 * Formats a record as text, byte for byte like hclog: `2031-05-06T07:08:09.123Z [WARN]  nomad.raft: heartbeat late:
 * peer=10.0.0.7:4647 reason="queue full"`. The message is never quoted. Unlike in hclog, its control characters are escaped,
 * and its further lines are indented.
 */
export function textFormat(time: LocalTime): LineFormat {
  return (record, { location }) => {
    let line = `${time.text(record.time)} ${LEVELS[record.level]} `;
    if (location) line += caller(record);
    line += record.name;
    if (record.message !== '') line += record.name === '' ? record.message : `: ${record.message}`;
    const fields = textFields(ListedRecord.of(record));
    return `${escapeLines(fields === '' ? line : `${line}:`)}${fields}\n`;
  };
}

/** Removes the time and the level with their spaces, such as `2031-05-06T07:08:09.123+0200 [INFO]  `, and the line feed. */
export const contentOf = (line: string): string => line.replace(/^\S+ \[[A-Z]+\] {1,2}/, '').replace(/\n$/, '');

function textFields({ implied, list: { keys }, values }: ListedRecord): string {
  let text = '';
  for (const field of implied) text += textField(field[0], field[1]);
  for (let n = 0; n < keys.length; n += 1) text += textField(keys[n] as string, values[n]);
  return text;
}

/** `dir/file.ts:12: `, with the last two parts of the path. */
function caller({ callSite }: LogRecord): string {
  const position = callSite?.position;
  if (position === undefined) return '';
  const short = position.file.split(/[/\\]/).slice(-2).join('/');
  return `${short}:${position.line}: `;
}
