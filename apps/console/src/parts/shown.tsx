import type { ComponentChildren } from 'preact';
import type { Live } from '../data/live-query.js';
import { useOutage } from '../data/use-outage.js';
import { Label } from './label.js';
import { Loading } from './loading.js';
import { Moment } from './moment.js';
import { sentence } from './sentence.js';
import { SignInLink } from './sign-in-link.js';

/** Shows a live value when it is there, and why it is missing or how old it is. */
export function Shown<T>({
  live,
  children,
}: {
  readonly live: Live<T>;
  readonly children: (value: NonNullable<T>) => ComponentChildren;
}) {
  const { value, problem } = live;
  const isMissing = value === undefined || value === null;
  return (
    <>
      {problem === undefined ? null : <Problem {...live} problem={problem} isMissing={isMissing} />}
      {isMissing ? problem === undefined ? <Loading /> : null : children(value)}
    </>
  );
}

type ProblemProps = Live<unknown> & { readonly problem: string; readonly isMissing: boolean };

function Problem({ problem, status, readAt, isMissing }: ProblemProps) {
  // The banner above the page explains every failure but a refusal.
  const isExplained = useOutage()?.isStale === true && (status === undefined || status >= 500);
  const signIn = status === 403 ? <SignInLink /> : null;
  if (isExplained) return isMissing ? <p class="quiet">Not available during the outage.</p> : null;
  if (!isMissing) {
    return (
      <p class="stale-mark">
        <Label status="stale" tone="warning" />
        {readAt === undefined ? (
          <span>{sentence(problem)}</span>
        ) : (
          <span>
            Last updated <Moment at={readAt} />.
          </span>
        )}
        {signIn}
      </p>
    );
  }
  // A denied request is normal for a restricted token, so it is not shown as an alert.
  return status === 403 ? (
    <p class="quiet">
      {sentence(problem)} {signIn}
    </p>
  ) : (
    <p class="problem" role="alert">
      {sentence(problem)}
    </p>
  );
}
