import { compareVersionTexts } from '@steppe/values/internal';

/** The oldest release with which agents and command lines talk. Stored data of older ones still opens. */
const OLDEST_PEER = '0.6.0';

/** Steppe's version in a server's tag `build` or a node's attribute `nomad.version`; `undefined` for Nomad. */
export const steppeVersionIn = (build = ''): string | undefined => /\+steppe\.([\w.-]{1,40})$/.exec(build)?.[1];

/** Stands for a release that is known to be too old, and does not name its version. */
export const UNNAMED_VERSION = `before ${OLDEST_PEER}`;

/**
 * Why an agent is refused, with the step to take.
 * @param subject - names the agent, as the beginning of a sentence
 * @param version - of Steppe; `undefined` if it is not known, which is no reason
 */
export const versionRefusal = (subject: string, version: string | undefined): string | undefined =>
  version === undefined || compareVersionTexts(version, OLDEST_PEER) >= 0
    ? undefined
    : `${subject} runs Steppe ${version}, which is too old: upgrade it to ${OLDEST_PEER} first`;
