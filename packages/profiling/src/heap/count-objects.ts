/** V8 aligns objects to this many bytes. */
const WORD = 8;
/** Enough to find all divisors of a weight at the usual intervals. It bounds the work on the samples of other programs. */
const MAX_FACTOR = 512;

/**
 * Estimates the number of objects that one function has allocated. The inspector reports only the weight of a sample: the
 * object's size times the number of objects that it stands for. Few sizes give that weight, and the total tells them apart.
 * @param weights - the number of samples by their weight
 * @param totalBytes - V8's estimate for the function, which rounds once for each size instead of once for each sample
 */
export function countObjects(weights: Iterable<[number, number]> = [], totalBytes: number, interval: number): number {
  const objectsOf = (size: number, samples: number): number => Math.round(samples / -Math.expm1(-size / interval));
  const groups = Array.from(weights, ([weight, samples]) => {
    const sizes = factorsOf(weight).filter((size) => size * objectsOf(size, 1) === weight);
    const guesses = (sizes.length > 0 ? sizes : [weight]).map((size) => ({ size, objects: objectsOf(size, samples) }));
    return guesses.map(({ size, objects }) => ({ objects, bytes: size * objects }));
  });
  // Each group begins with its smallest size, and the one that explains most of the missing bytes is corrected first.
  let missing = groups.reduce((rest, [smallest]) => rest - (smallest?.bytes ?? 0), totalBytes);
  const correct = (guesses: (typeof groups)[number]): { readonly objects: number; readonly left: number } =>
    guesses
      .map(({ objects, bytes }) => ({ objects, left: missing + (guesses[0]?.bytes ?? 0) - bytes }))
      .reduce((a, b) => (Math.abs(b.left) < Math.abs(a.left) ? b : a));
  const ranked = groups.map((guesses) => ({ guesses, error: Math.abs(correct(guesses).left) }));
  let count = 0;
  for (const { guesses } of ranked.sort((a, b) => a.error - b.error)) {
    const { objects, left } = correct(guesses);
    missing = left;
    count += objects;
  }
  return Math.max(1, count);
}

/** The object sizes that divide a weight, in ascending order. */
function factorsOf(weight: number): number[] {
  const sizes: number[] = [];
  for (let factor = 1; factor <= MAX_FACTOR && factor * factor * WORD <= weight; factor += 1) {
    if (weight % (factor * WORD) === 0) sizes.push(factor * WORD, weight / factor);
  }
  return sizes.sort((a, b) => a - b);
}
