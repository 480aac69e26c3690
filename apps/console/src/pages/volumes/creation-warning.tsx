import { Link } from 'wouter-preact';
import { Callout } from '../../parts/callout.js';

export interface Warning {
  readonly text: string;
  /** The page of the new volume. */
  readonly href: string;
}

export const CreationWarning = ({ text, href }: Warning) => (
  <Callout tone="warning" isAlert title="Created, with a warning">
    <p>{text}</p>
    <Link href={href}>Show the new volume</Link>
  </Callout>
);
