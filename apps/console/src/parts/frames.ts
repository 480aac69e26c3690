/** A function and those that it called, with the number of samples. */
export interface Frame {
  readonly name: string;
  count: number;
  readonly called: Map<string, Frame>;
}

/** Builds a tree from lines such as `main;serve;read 12`. */
export function framesOf(collapsed: string): Frame {
  const root: Frame = { name: 'all', count: 0, called: new Map() };
  for (const line of collapsed.split('\n')) {
    const mark = line.lastIndexOf(' ');
    const count = Number(line.slice(mark + 1));
    if (mark === -1 || !(count > 0)) continue;
    root.count += count;
    let frame = root;
    for (const name of line.slice(0, mark).split(';')) {
      const next = frame.called.get(name) ?? { name, count: 0, called: new Map<string, Frame>() };
      frame.called.set(name, next);
      next.count += count;
      frame = next;
    }
  }
  return root;
}

/** Lists each function with its self amount, which excludes the functions that it has called. The largest is first. */
export function selfAmounts(root: Frame): readonly (readonly [name: string, amount: number])[] {
  const amounts = new Map<string, number>();
  const frames = [...root.called.values()];
  for (const { name, count, called } of frames) {
    let own = count;
    for (const next of called.values()) {
      own -= next.count;
      frames.push(next);
    }
    if (own > 0) amounts.set(name, (amounts.get(name) ?? 0) + own);
  }
  return [...amounts].toSorted(([, a], [, b]) => b - a);
}
