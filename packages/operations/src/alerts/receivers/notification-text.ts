// Puts a notification into the room that a receiver has.
import { oneLine } from '@steppe/values/internal';
import { criticalFirst, isCritical, type AlertSummary, type FiringAlert, type Notification } from '../notification.js';

export interface Message extends Notification {
  /** The node that sends it, if it is a test. */
  readonly testOf?: string;
}

interface TextRules {
  /** In UTF-8, which has at least one byte for whatever a receiver counts as a character. */
  readonly maxBytes: number;
  readonly escape: (text: string) => string;
}

const MAX_SUBJECT = 120;
const MAX_SENTENCE = 450;
/** For the counts of what is left out. */
const RESERVED_BYTES = 120;

/** Strict parsers of JSON refuse half of a surrogate pair. */
export const clip = (text: string, length: number): string =>
  (text.length > length ? `${text.slice(0, length)}…` : text).replaceAll(/\p{Surrogate}/gu, '');

/** The first items whose texts fit together, each with a separator of up to two bytes. */
export function takeFitting<T>(items: readonly T[], textOf: (item: T) => string, room: number): readonly T[] {
  let size = 0;
  const end = items.findIndex((item) => (size += Buffer.byteLength(textOf(item)) + 2) > room);
  return end === -1 ? items : items.slice(0, end);
}

/** Has only ASCII, so that it can be a header, and nothing that a receiver takes for markup. */
export function titleOf({ region, began, ended, testOf }: Message): string {
  const critical = began.filter(isCritical).length;
  const counts = Object.entries({ critical, warning: began.length - critical, ended: ended.length })
    .filter(([, count]) => count > 0)
    .map(([name, count]) => `${count} ${name}`);
  const name = region.slice(0, 64).replaceAll(/[^\w-]/g, '-');
  return `Steppe${name && ` in ${name}`}: ${testOf === undefined ? counts.join(', ') : 'test message'}`;
}

/** The first findings have their causes, the next ones only their names, and the rest is counted. Remedies get the room that is left. */
export function bodyOf({ began, ended, testOf }: Message, { maxBytes, escape }: TextRules): string {
  const field = (text: string, length: number): string => escape(clip(oneLine(text), length));
  if (testOf !== undefined) return `The node ${field(testOf, MAX_SUBJECT)} can deliver notifications to this address.`;
  const nameOf = ({ check, subject }: AlertSummary): string => `${check}: ${field(subject, MAX_SUBJECT)}`;
  const endLine = (finding: AlertSummary): string => `[ended] ${nameOf(finding)}`;
  const line = (finding: FiringAlert): string => `[${finding.severity}] ${nameOf(finding)}`;
  const withCause = (finding: FiringAlert): string =>
    `${line(finding)}\nCause: ${field(finding.cause, MAX_SENTENCE)}\n`;
  const remedyOf = ({ remedy }: FiringAlert): string => `Remedy: ${field(remedy, MAX_SENTENCE)}\n`;

  const whole = maxBytes - RESERVED_BYTES;
  const ends = takeFitting(ended, endLine, began.length === 0 ? whole : whole / 5).map(endLine);
  const room = whole - Buffer.byteLength(ends.join('\n'));
  const roomAfter = (texts: readonly string[]): number => room - Buffer.byteLength(texts.join('\n'));
  const fitting = takeFitting(began, withCause, room);
  const count = fitting.length === began.length ? Infinity : takeFitting(began, withCause, room / 2).length;
  const explained = criticalFirst(fitting.slice(0, Math.max(1, count)));
  const causes = explained.map(withCause);
  const named = criticalFirst(takeFitting(began.slice(causes.length), line, roomAfter(causes))).map(line);
  const remedies = takeFitting(explained, remedyOf, roomAfter([...causes, ...named])).map(remedyOf);
  const [moreBegun, moreEnded] = [began.length - causes.length - named.length, ended.length - ends.length];
  return [
    ...causes.map((text, at) => text + (remedies[at] ?? '')),
    ...named,
    ...(moreBegun > 0 ? [`and ${moreBegun} more`] : []),
    ...(remedies.length < began.length ? ['steppe doctor has all causes and remedies.'] : []),
    ...ends,
    ...(moreEnded > 0 ? [`and ${moreEnded} more have ended`] : []),
  ]
    .join('\n')
    .trimEnd();
}

/** For a terminal or a log. */
export const notificationText = (notification: Notification): string =>
  `${titleOf(notification)}\n${bodyOf(notification, { maxBytes: Infinity, escape: (text) => text })}`;
