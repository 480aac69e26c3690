import { oneLine } from '@steppe/values/internal';
import type { KindReport } from './copy-kind.js';

const TITLE_WIDTH = 20;

export const HELD_VOLUMES = 'CSI volumes that are held until an import finds them unused on Nomad:';

export const SHARED_VOLUMES =
  'Nomad does not know Steppe’s claims. Once a CSI volume has moved, start no job with it on Nomad, and remove it there with "nomad volume deregister": "nomad volume delete" destroys the disk.';

/** One line with the number of objects by outcome. */
export function countsLine({ source, counts, skipped }: KindReport): string {
  const { conflict, refused, ...copied } = counts;
  const parts = Object.entries({ ...copied, skipped: skipped.length, 'not copied': conflict + refused })
    .filter(([, count]) => count > 0)
    .map(([outcome, count]) => `${count} ${outcome}`);
  return `${source.title.padEnd(TITLE_WIDTH)}${parts.join(', ') || 'none'}`;
}

/** Errors with several causes have several lines. */
export const inOneLine = (text: string): string => oneLine(text.trim().replaceAll(/(?<!\s)[^\S\n]*\n\s*/g, ' '));

/** One line for each object, or part of one, that was not copied. */
export const missingLines = (reports: readonly KindReport[]): readonly string[] =>
  reports.flatMap(({ source: { noun }, findings }) =>
    findings.flatMap(({ name, Reason, Omissions }) => [
      ...(Reason === '' ? [] : [`${noun} ${name}: ${Reason}`]),
      ...Omissions.map((part) => `${noun} ${name} lacks ${part}`),
    ]),
  );

export const skippedLines = (reports: readonly KindReport[]): readonly string[] =>
  reports
    .flatMap(({ source: { noun }, skipped }) => skipped.map(({ name, reason }) => `${noun} ${name}: ${reason}`))
    .toSorted();

export const orphanLines = (reports: readonly KindReport[]): readonly string[] =>
  reports.flatMap(({ source: { noun }, orphans }) => orphans.map((key) => `${noun} ${key}`));

export const tokenAdvice = (address: string): string =>
  `The import needs a management token of Nomad at ${address}. Set NOMAD_TOKEN or -nomad-token.`;

/** Empty without lines. */
export const section = (title: string, lines: readonly string[]): string =>
  lines.length === 0 ? '' : `\n${title}\n${lines.map((line) => `  ${inOneLine(line)}\n`).join('')}`;
