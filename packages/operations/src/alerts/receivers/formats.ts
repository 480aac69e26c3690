// The request that each kind of receiver expects.
import { criticalFirst, isCritical, type AlertSummary, type FiringAlert } from '../notification.js';
import { bodyOf, clip, takeFitting, titleOf, type Message } from './notification-text.js';

export const FORMAT_NAMES = ['slack', 'discord', 'ntfy', 'text', 'json'] as const;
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
  [/^chat\.googleapis\.com$/, 'text'],
];
const SUPPRESS_EMBEDS = 4;
/** This is the length that Slack recommends for `text`. The other chat servers allow more. */
const MAX_TEXT_BYTES = 4_000;
const FULL_WIDTH_OFFSET = 0xfee0;
/** This limit applies to each of the two lists, because many web servers refuse bodies over 100 kB. */
const MAX_JSON_BYTES = 42_000;
const MAX_JSON_FIELD = 2_000;

export const formatOf = ({ hostname }: URL): Format => HOSTS.find(([host]) => host.test(hostname))?.[1] ?? 'json';

const asJson = (value: object): Payload => ({
  headers: { 'Content-Type': 'application/json' },
  body: JSON.stringify(value),
});

/** Breaks up URLs, because chat clients turn them into links even in plain text. */
const withoutLinks = (text: string): string => text.replaceAll('://', '[:]//');

/**
 * Chat servers differ in how they escape these characters, and some act on mentions even in a code block. Each is
 * therefore replaced with its full-width form, which looks alike and means nothing to any of them.
 */
const withoutMarkup = (text: string): string =>
  withoutLinks(text)
    .replaceAll('`', "'")
    .replaceAll(/[&<>@]/g, (character) => String.fromCharCode(character.charCodeAt(0) + FULL_WIDTH_OFFSET));

/** The whole message in at most `maxBytes`. A code block shows neither Markdown nor links, and only backticks end it. */
function inCodeBlock(message: Message, maxBytes: number, escape: (text: string) => string): string {
  const [head, tail] = [`${titleOf(message)}\n\`\`\`\n`, '\n```'];
  return head + bodyOf(message, { maxBytes: maxBytes - head.length - tail.length, escape }) + tail;
}

const chatText = (message: Message): string => inCodeBlock(message, MAX_TEXT_BYTES, withoutMarkup);

/** Slack shows the blocks, in which a section has up to 3,000 characters. Servers that imitate it show only `text`. */
function slack(message: Message): Payload {
  const escape = (text: string): string =>
    withoutLinks(text).replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
  const plain = (text: string): object => ({ type: 'plain_text', text, emoji: false });
  const blocks = [
    { type: 'header', text: plain(titleOf(message)) },
    { type: 'section', text: plain(bodyOf(message, { maxBytes: 3_000, escape })) },
  ];
  return asJson({ text: chatText(message), mrkdwn: false, unfurl_links: false, unfurl_media: false, blocks });
}

/** A message has up to 2,000 characters. */
function discord(message: Message): Payload {
  const payload = asJson({
    content: inCodeBlock(message, 2_000, (text) => text.replaceAll('`', "'")),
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
    // This is the default format, so a chat server at an unknown host must find the message too.
    text: chatText(message),
  });
}

export const FORMATS: Readonly<Record<Format, (message: Message) => Payload>> = {
  slack,
  discord,
  ntfy,
  // Google Chat refuses fields that it does not know.
  text: (message) => asJson({ text: chatText(message) }),
  json,
};
