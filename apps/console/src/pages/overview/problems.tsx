import { CircleDashed } from 'lucide-preact';
import { Link } from 'wouter-preact';
import { counted } from '../../data/units.js';
import { TONE_ICONS } from '../../parts/callout.js';
import { Label } from '../../parts/label.js';
import { Moment } from '../../parts/moment.js';
import { SignInLink } from '../../parts/sign-in-link.js';
import { ALL_KINDS, KINDS } from './kinds.js';
import { toneOfProblem, type Problem } from './problem.js';
import type { RegionState } from './use-region-state.js';

function ProblemRow({ of: problem }: { readonly of: Problem }) {
  const { kind, status, subject, namespace = 'default', href, cause, causeHref, sinceMs, deadlineMs } = problem;
  const Icon = KINDS[kind].icon;
  return (
    <li>
      <Label status={status} tone={toneOfProblem(problem)} />
      <span class="subject">
        <Icon />
        <span class="unseen">{kind}</span>
        <Link href={href} title={subject}>
          {subject}
        </Link>
        {namespace === 'default' ? null : <span class="quiet">{namespace}</span>}
      </span>
      <span class="cause" title={cause}>
        {causeHref === undefined ? cause : <Link href={causeHref}>{cause}</Link>}
        {deadlineMs === undefined ? null : (
          <span class="quiet">
            {' \u00b7 '}deadline <Moment at={deadlineMs} />
          </span>
        )}
      </span>
      <span class="when">{sinceMs > 0 ? <Moment at={sinceMs} /> : null}</span>
    </li>
  );
}

/** The verdict, and below it the worst problems with their causes. */
export function Problems({ of: { verdict, shown, totals } }: { readonly of: RegionState }) {
  const { tone, title, detail, state } = verdict;
  const Icon = state === 'loading' ? CircleDashed : TONE_ICONS[tone];
  const rest = ALL_KINDS.map((kind) => ({
    kind,
    count: totals[kind] - shown.filter((each) => each.kind === kind).length,
  })).filter(({ count }) => count > 0);
  return (
    <section class="verdict" aria-label="Problems" aria-busy={state === 'loading'}>
      <div class={`verdict-head tone-${tone}`} role="status">
        <Icon />
        <h2>{title}</h2>
        <p>
          {detail} {state === 'denied' ? <SignInLink /> : null}
        </p>
      </div>
      {shown.length === 0 ? null : (
        <ul class="rows problem-rows">
          {shown.map((problem) => (
            <ProblemRow key={`${problem.kind} ${problem.key}`} of={problem} />
          ))}
        </ul>
      )}
      {rest.length === 0 ? null : (
        <p class="verdict-rest">
          {rest.map(({ kind, count }) => (
            <Link key={kind} href={KINDS[kind].problemsHref}>
              {counted(count, `more ${kind} problem`)}
            </Link>
          ))}
        </p>
      )}
    </section>
  );
}
