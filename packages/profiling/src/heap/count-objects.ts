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
    return { samples, sizes, size: sizes[0] ?? weight };
  }).sort((a, b) => b.samples - a.samples);
  let missing = groups.reduce((rest, { size, samples }) => rest - size * objectsOf(size, samples), totalBytes);
  let objects = 0;
  for (const { samples, sizes, size: smallest } of groups) {
    const errorOf = (size: number): number =>
      missing + smallest * objectsOf(smallest, samples) - size * objectsOf(size, samples);
    const best = sizes.reduce((a, b) => (Math.abs(errorOf(b)) < Math.abs(errorOf(a)) ? b : a), smallest);
    missing = errorOf(best);
    objects += objectsOf(best, samples);
  }
  return Math.max(1, objects);
}

/** The object sizes that divide a weight, in ascending order. */
function factorsOf(weight: number): number[] {
  const sizes: number[] = [];
  for (let factor = 1; factor <= MAX_FACTOR && factor * factor * WORD <= weight; factor += 1) {
    if (weight % (factor * WORD) === 0) sizes.push(factor * WORD, weight / factor);
  }
  return sizes.sort((a, b) => a - b);
}
