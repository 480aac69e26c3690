/** A page of a list that the API sends whole. @param from - as `Paging` keeps it in the address */
export function pageOf<T>(
  all: readonly T[],
  from: string,
  size: number,
): { rows: readonly T[]; next: string | undefined } {
  const start = Number(from) > 0 && Number(from) < all.length ? Number(from) : 0;
  const end = start + size;
  return { rows: all.slice(start, end), next: end < all.length ? String(end) : undefined };
}
