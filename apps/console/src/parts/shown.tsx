import type { ComponentChildren } from 'preact';
import type { Live } from '../data/use-live.js';
import { Loading } from './loading.js';
import { SignInLink } from './sign-in-link.js';

const sentence = (text: string): string => (/[.!?]$/.test(text) ? text : `${text}.`);

/** Shows a live value when it is there, and why it is missing or may be out of date. */
export function Shown<T>({
  live,
  children,
}: {
  readonly live: Live<T>;
  readonly children: (value: NonNullable<T>) => ComponentChildren;
}) {
  const { value, problem, status } = live;
  const isMissing = value === undefined || value === null;
  return (
    <>
      {problem === undefined ? null : isMissing && status === 403 ? (
        // A denied request is normal for a restricted token, so it is not shown as an alert.
        <p class="quiet">
          {sentence(problem)} <SignInLink />
        </p>
      ) : (
        <p class="problem" role="alert">
          {sentence(problem)}
          {isMissing ? '' : ' Showing the last known state.'} {status === 403 ? <SignInLink /> : null}
        </p>
      )}
      {isMissing ? problem === undefined ? <Loading /> : null : children(value)}
    </>
  );
}
