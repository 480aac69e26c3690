// Up to 0.6.0, the `.gitignore` of staged files has recorded the rules by which they were built.
import { BUILD_RULES } from '@steppe/domain/apps/internal';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { STAGING } from '../project/project-files.js';

const HEADING = '# Written by steppe deploy -output.\n';

/** Without its comments, the command line of 0.6.0 would put keys into the next release, or all values into its build. */
export const STAGING_IGNORE = `${HEADING}# Rules: ${BUILD_RULES.present}\n*\n`;

/** `undefined` if the project has no staged files. Those of 0.4.0 and 0.5.0 look the same, so both count as the former. */
export function readStagedRules(project: string): number | undefined {
  const file = join(project, STAGING, '.gitignore');
  if (!existsSync(file)) return undefined;
  const text = readFileSync(file, 'utf8');
  if (!text.startsWith(HEADING)) return BUILD_RULES.legacy;
  return text.includes(`# Rules: ${BUILD_RULES.present}`) ? BUILD_RULES.present : BUILD_RULES.earlier;
}
