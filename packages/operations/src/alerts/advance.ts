// Decides what is told, and when.
import type { Notice } from './notice.js';
import { inTurns, withinShares } from './shares.js';
import {
  digest,
  MAX_ENTRIES,
  storedSubject,
  type Entry,
  type Sighted,
  type Sighting,
  type WatchState,
} from './watch-state.js';

export const POLL_MS = 20_000;
/** Five looks, which outlast an election, a restart, and the minute for which one crash degrades a job. */
export const HOLD_MS = 75_000;
/** A notice takes along what is due at the next look, and findings of the same checks that are due within this time. */
const GATHER_MS = 60_000;
/** For how long a finding must be gone, by the number of its recent ends, so that flapping does not flood. */
const CALM_MS = [HOLD_MS, HOLD_MS, 15 * 60_000, 60 * 60_000];
const RECENT_MS = 2 * 3_600_000;

interface Step {
  /** The next state, unless the notice is delivered. */
  readonly state: WatchState;
  readonly due?: { readonly notice: Omit<Notice, 'region'>; readonly delivered: WatchState };
}

/** @param nowMs - of a monotonic clock */
export function advance(before: WatchState, sighting: Sighting, nowMs: number): Step {
  // The time in which the watcher did not look is no evidence.
  const passedMs = Math.min(nowMs - (before.atMs ?? nowMs), 2 * POLL_MS);
  const shown = withinShares(before.entries.filter(isActive), sighting.findings);
  const seen = new Map(shown.map((finding) => [finding.id, finding]));
  const known = new Map(before.entries.map((entry) => [entry.id, entry]));
  const hidden = new Set(before.entries.filter((entry) => entry.told !== undefined && sighting.hides(entry)));
  const all = [...new Set([...known.keys(), ...seen.keys()])].flatMap((id) => {
    const [entry, finding] = [known.get(id), seen.get(id)];
    if (finding !== undefined) return withFinding(entry, finding, passedMs);
    return entry === undefined
      ? []
      : hidden.has(entry)
        ? { ...entry, news: undefined }
        : withoutFinding(entry, passedMs);
  });
  const remembered = all.filter((entry) => !isActive(entry) && entry.ends > 0 && (entry.goneMs ?? 0) < RECENT_MS);
  const entries = [...all.filter(isActive), ...remembered].slice(0, MAX_ENTRIES);
  const state = { entries, atMs: nowMs };

  const untilEndMs = (entry: Entry): number =>
    entry.told === undefined || entry.goneMs === undefined || sighting.hides(entry)
      ? Infinity
      : (CALM_MS[entry.ends] ?? HOLD_MS) - entry.goneMs;
  const due = entries.filter((entry) => untilBeginMs(entry) <= 0 || untilEndMs(entry) <= 0);
  if (due.length === 0) return { state };
  const checks = new Set(due.map(({ check }) => check));
  const earlyMs = ({ check }: Entry): number => (checks.has(check) ? GATHER_MS : POLL_MS);
  const began = new Set(entries.filter((entry) => untilBeginMs(entry) <= earlyMs(entry)));
  const ended = new Set(entries.filter((entry) => !began.has(entry) && untilEndMs(entry) <= earlyMs(entry)));
  const deliver = (entry: Entry): Entry => {
    if (ended.has(entry))
      return { ...entry, told: undefined, news: undefined, ends: Math.min(entry.ends + 1, CALM_MS.length - 1) };
    const finding = began.has(entry) ? entry.news?.finding : undefined;
    return finding === undefined ? entry : { ...entry, check: finding.check, told: finding.severity, news: undefined };
  };
  const notice = {
    began: inTurns([...began].flatMap(({ news }) => news?.finding ?? []).toSorted(criticalFirst)).map(
      ({ check, severity, subject, cause, remedy }) => ({ check, severity, subject, cause, remedy }),
    ),
    ended: inTurns([...ended]).map(({ check, told = 'warning', subject }) => ({ check, severity: told, subject })),
  };
  return { state, due: { notice, delivered: { entries: entries.map(deliver), atMs: nowMs } } };
}

const isActive = ({ told, news }: Entry): boolean => told !== undefined || news !== undefined;

const criticalFirst = (a: Sighted, b: Sighted): number => a.severity.localeCompare(b.severity);

const untilBeginMs = ({ news, goneMs }: Entry): number =>
  news === undefined || (goneMs !== undefined && news.finding.isEvent !== true)
    ? Infinity
    : (1 - news.held) * news.finding.holdMs;

function withFinding(entry: Entry | undefined, finding: Sighted, passedMs: number): Entry {
  const { id, check, subject, owner, severity, holdMs } = finding;
  const base = entry ?? { id, check, subject: storedSubject(subject), owner: digest(owner), ends: 0 };
  const isNews = entry?.told === undefined || (entry.told === 'warning' && severity === 'critical');
  const held = entry?.news === undefined ? 0 : entry.news.held + passedMs / holdMs;
  return { ...base, goneMs: undefined, news: isNews ? { finding, held } : undefined };
}

function withoutFinding(entry: Entry, passedMs: number): Entry {
  const goneMs = entry.goneMs === undefined ? 0 : entry.goneMs + passedMs;
  const { news } = entry;
  if (news?.finding.isEvent === true && goneMs < 2 * HOLD_MS)
    return { ...entry, goneMs, news: { ...news, held: news.held + passedMs / news.finding.holdMs } };
  // What comes and goes is told once it has been seen often enough.
  return { ...entry, goneMs, news: goneMs < HOLD_MS ? news : undefined };
}
