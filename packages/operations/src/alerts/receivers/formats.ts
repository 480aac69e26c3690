// The request that each kind of receiver expects.
import { criticalFirst, isCritical, type AlertSummary, type FiringAlert } from '../notification.js';
import { bodyOf, clip, takeFitting, titleOf, type Message } from './notification-text.js';

export const FORMAT_NAMES = ['slack', 'discord', 'ntfy', 'json'] as const;
export type Format = (typeof FORMAT_NAMES)[number];

export interface Payload {
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
  readonly query?: Readonly<Record<string, string>>;
}

const HOSTS: readonly (readonly [RegExp, Format])[] = [
  [/^hooks\.slack(?:-gov)?\.com$/, 'slack'],
  [/^(?:canary\.|ptb\.)?discord(?:app)?\.com$/, 'discord'],
  [/^ntfy\.sh$/, 'ntfy'],
];
const SUPPRESS_EMBEDS = 4;
/** This limit applies to each of the two lists, because many web servers refuse bodies over 100 kB. */
const MAX_JSON_BYTES = 45_000;
const MAX_JSON_FIELD = 2_000;

export const formatOf = ({ hostname }: URL): Format => HOSTS.find(([host]) => host.test(hostname))?.[1] ?? 'json';

const asJson = (value: object): Payload => ({
  headers: { 'Content-Type': 'application/json' },
  body: JSON.stringify(value),
});

/** Breaks up URLs, because chat clients turn them into links even in plain text. */
const withoutLinks = (text: string): string => text.replaceAll('://', '[:]//');

/** A section has up to 3,000 characters. Push notifications show `text`. */
function slack(message: Message): Payload {
  const escape = (text: string): string =>
    withoutLinks(text).replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
  const plain = (text: string): object => ({ type: 'plain_text', text, emoji: false });
  const blocks = [
    { type: 'header', text: plain(titleOf(message)) },
    { type: 'section', text: plain(bodyOf(message, { maxBytes: 3_000, escape })) },
  ];
  return asJson({ text: titleOf(message), mrkdwn: false, unfurl_links: false, unfurl_media: false, blocks });
}

/** A message has up to 2,000 characters. A code block shows neither Markdown nor links, and only backticks end it. */
function discord(message: Message): Payload {
  const head = `${titleOf(message)}\n\`\`\`\n`;
  const body = bodyOf(message, { maxBytes: 1_996 - head.length, escape: (text) => text.replaceAll('`', "'") });
  const payload = asJson({
    content: `${head}${body}\n\`\`\``,
    allowed_mentions: { parse: [] },
    flags: SUPPRESS_EMBEDS,
  });
  // Otherwise Discord reports success for a message that it has not saved.
  return { ...payload, query: { wait: 'true' } };
}

/** The body stays below 4,096 bytes, because ntfy turns a longer message into an attachment. */
const ntfy = (message: Message): Payload => ({
  headers: {
    'Content-Type': 'text/plain; charset=utf-8',
    Title: titleOf(message),
    Priority: message.began.some(isCritical) ? 'high' : 'default',
  },
  body: bodyOf(message, { maxBytes: 4_000, escape: withoutLinks }),
});

/** Encodes an alert with the field names of `steppe doctor -json`. */
export const alertJson = ({
  check,
  severity,
  subject,
  cause,
  remedy,
}: AlertSummary & Partial<FiringAlert>): object => ({
  ID: check,
  Severity: severity,
  Subject: clip(subject, MAX_JSON_FIELD),
  Cause: cause && clip(cause, MAX_JSON_FIELD),
  Remedy: remedy && clip(remedy, MAX_JSON_FIELD),
});

function json(message: Message): Payload {
  const [Began = [], Ended = []] = [message.began, message.ended].map((all) =>
    criticalFirst(takeFitting(all, (each) => JSON.stringify(alertJson(each)), MAX_JSON_BYTES)).map(alertJson),
  );
  return asJson({
    Title: titleOf(message),
    Region: message.region,
    Test: message.testOf !== undefined,
    Began,
    Ended,
    MoreBegan: message.began.length - Began.length,
    MoreEnded: message.ended.length - Ended.length,
  });
}

export const FORMATS: Readonly<Record<Format, (message: Message) => Payload>> = { slack, discord, ntfy, json };
