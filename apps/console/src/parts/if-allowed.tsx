import type { ComponentChildren } from 'preact';
import { useAllowed, type Need } from '../data/use-allowed.js';

/** A part of a page that users see only if their token allows what it is for. */
export function IfAllowed({ needs, children }: { readonly needs: Need; readonly children: ComponentChildren }) {
  return useAllowed(needs) ? <>{children}</> : null;
}
