// The command lines of all releases read the stored specification, so it names the oldest rules as they expect.
import { BUILD_RULES } from '@steppe/domain/apps/internal';
import { tryDecodeValue } from '@steppe/domain/decoding/internal';
import * as v from 'valibot';
import { APP_SPEC, type AppSpec } from '../record/app-spec.js';
import { splitTimeouts } from './later-settings.js';

const STORED_SPEC = v.object({ ...APP_SPEC.entries, isLegacy: v.boolean(), rules: v.optional(v.number()) });

export const encodeSpec = ({ rules, ...spec }: AppSpec): v.InferOutput<typeof STORED_SPEC> => ({
  ...spec,
  cron: splitTimeouts(spec.cron).cron,
  isLegacy: rules === BUILD_RULES.legacy,
  ...(rules > BUILD_RULES.earlier && { rules }),
});

/** `undefined` if the value is no specification. */
export function decodeSpec(value: unknown): AppSpec | undefined {
  const stored = tryDecodeValue(STORED_SPEC, value);
  if (stored === undefined) return undefined;
  const { isLegacy, rules = BUILD_RULES.earlier, ...spec } = stored;
  return { ...spec, rules: isLegacy ? BUILD_RULES.legacy : Math.max(rules, BUILD_RULES.earlier) };
}
