import { check } from 'recheck';
import { analyse } from 'scslre';

/** The search is seeded and counts steps instead of time, so the verdict does not depend on the machine's load. */
const RECHECK = {
  checker: 'fuzz',
  randomSeed: 0,
  timeout: null,
  seedingTimeout: null,
  incubationTimeout: null,
  attackTimeout: null,
  attackLimit: 2_000_000,
  maxAttackStringSize: 20_000,
  maxDegree: 2,
  maxIteration: 1,
  maxInitialGenerationSize: 50,
  maxGenerationSize: 10,
  crossoverSize: 2,
  mutationSize: 5,
};

/**
 * Says why an expression can take more than linear time. Each checker finds faults that the other misses.
 * @param {{ source: string, flags: string }} expression
 * @returns {Promise<string | undefined>} `undefined` if both pass the expression
 */
export async function findProblem({ source, flags }) {
  // A sticky expression is tried at one position only.
  const pattern = flags.includes('y') ? `^(?:${source})` : source;
  const result = await check(pattern, flags.replace('y', ''), RECHECK);
  if (result.status === 'vulnerable') return `is slow on ${result.attack.pattern}`;
  if (result.status === 'unknown') return `cannot be checked (${result.error.message ?? result.error.kind})`;
  const [report] = analyse({ source: pattern, flags }, { maxReports: 1 }).reports;
  return report && `is slow on a long run of ${JSON.stringify(report.character.pick)}`;
}
