// Up to Steppe 0.6.0, the `.gitignore` of staged files recorded the rules by which they were built.
import { BUILD_RULES } from '@steppe/domain/apps/internal';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { STAGING } from '../project/project-files.js';

const HEADING = '# Written by steppe deploy -output.\n';

/**
 * The comments must stay. Without them, the command line of 0.6.0 would put keys into the next release, or pass all
 * values to its build.
 */
export const STAGING_IGNORE = `${HEADING}# Rules: ${BUILD_RULES.present}\n*\n`;

/**
 * Reads the rules by which a project's staged files were built, if it has any. Files from 0.4.0 and 0.5.0 look the
 * same, so both count as 0.4.0.
 */
export function readStagedRules(project: string): number | undefined {
  const file = join(project, STAGING, '.gitignore');
  if (!existsSync(file)) return undefined;
  const text = readFileSync(file, 'utf8');
  if (!text.startsWith(HEADING)) return BUILD_RULES.legacy;
  return text.includes(`# Rules: ${BUILD_RULES.present}`) ? BUILD_RULES.present : BUILD_RULES.earlier;
}
