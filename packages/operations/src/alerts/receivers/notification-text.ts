// Formats a notification as text within the size limit of a receiver.
import { oneLine } from '@steppe/values/internal';
import { criticalFirst, isCritical, type AlertSummary, type FiringAlert, type Notification } from '../notification.js';

export interface Message extends Notification {
  /** The name of the node that sends a test message. It is unset for a real notification. */
  readonly testOf?: string;
}

interface TextRules {
  /** The limit counts UTF-8 bytes, which is safe however a receiver counts characters. */
  readonly maxBytes: number;
  readonly escape: (text: string) => string;
}

const MAX_SUBJECT = 120;
const MAX_SENTENCE = 450;
/** This room is reserved for the lines that count the omitted alerts. */
const RESERVED_BYTES = 120;

/** Shortens a text, and removes lone surrogates because strict JSON parsers refuse them. */
export const clip = (text: string, length: number): string =>
  (text.length > length ? `${text.slice(0, length)}…` : text).replaceAll(/\p{Surrogate}/gu, '');

/** Returns the first items whose texts fit into `room` bytes, allowing two bytes for each separator. */
export function takeFitting<T>(items: readonly T[], textOf: (item: T) => string, room: number): readonly T[] {
  let size = 0;
  const end = items.findIndex((item) => (size += Buffer.byteLength(textOf(item)) + 2) > room);
  return end === -1 ? items : items.slice(0, end);
}

/** The title is plain ASCII without markup, so that it is valid in an HTTP header and for every receiver. */
export function titleOf({ region, began, ended, testOf }: Message): string {
  const critical = began.filter(isCritical).length;
  const counts = Object.entries({ critical, warning: began.length - critical, ended: ended.length })
    .filter(([, count]) => count > 0)
    .map(([name, count]) => `${count} ${name}`);
  const name = region.slice(0, 64).replaceAll(/[^\w-]/g, '-');
  return `Steppe${name && ` in ${name}`}: ${testOf === undefined ? counts.join(', ') || 'messages arrive again' : 'test message'}`;
}

/**
 * The first alerts are shown with their causes, the next ones by name, and the rest as a count. Remedies fill any room
 * left.
 */
export function bodyOf({ began, ended, testOf }: Message, { maxBytes, escape }: TextRules): string {
  const field = (text: string, length: number): string => escape(clip(oneLine(text), length));
  if (testOf !== undefined) return `The node ${field(testOf, MAX_SUBJECT)} can deliver notifications to this address.`;
  if (began.length + ended.length === 0)
    return 'An earlier message could not be delivered, and is outdated now. `steppe notifications status` shows the failure.';
  const nameOf = ({ check, subject }: AlertSummary): string => `${check}: ${field(subject, MAX_SUBJECT)}`;
  const endLine = (finding: AlertSummary): string => `[ended] ${nameOf(finding)}`;
  const line = (finding: FiringAlert): string => `[${finding.severity}] ${nameOf(finding)}`;
  const withCause = (finding: FiringAlert): string =>
    `${line(finding)}\nCause: ${field(finding.cause, MAX_SENTENCE)}\n`;
  const remedyOf = ({ remedy }: FiringAlert): string => `Remedy: ${field(remedy, MAX_SENTENCE)}\n`;

  const whole = maxBytes - RESERVED_BYTES;
  // Resolved alerts get a fifth of the room if they compete with firing ones.
  const ends = takeFitting(ended, endLine, began.length === 0 ? whole : whole / 5).map(endLine);
  const room = whole - Buffer.byteLength(ends.join('\n'));
  const roomAfter = (texts: readonly string[]): number => room - Buffer.byteLength(texts.join('\n'));
  const fitting = takeFitting(began, withCause, room);
  // If not all causes fit, they get half of the room, which leaves the rest for the names of further alerts.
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

/** Formats a notification for a terminal or a log, without a size limit. */
export const notificationText = (notification: Notification): string =>
  `${titleOf(notification)}\n${bodyOf(notification, { maxBytes: Infinity, escape: (text) => text })}`;
