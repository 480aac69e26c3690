import { Link } from 'wouter-preact';

/** A link to an allocation by its short ID. */
export const AllocationLink = ({ id }: { readonly id: string }) => (
  <Link href={`/allocations/${id}`}>{id.slice(0, 8)}</Link>
);
