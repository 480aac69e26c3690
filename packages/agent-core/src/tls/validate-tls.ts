import { fileInEffect } from '@steppe/certificates/internal';
import type { AgentConfig } from '@steppe/config';
import { decodeAsciiText, isSteppeError, SteppeError } from '@steppe/values';
import { existsSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { checkBlock, type TlsFinding } from './check-block.js';
import { expiriesOf, expiryWarning, warnsFrom } from './expiry.js';
import { problemWith, readPrivateKey } from './pem-files.js';
import { filesOf, loadBlock, tlsBlocks, type LoadedBlock } from './tls-blocks.js';

/** @throws TLS_FILES_UNUSABLE with one line for each error */
export function assertNoErrors(findings: readonly TlsFinding[]): void {
  const errors = findings.filter(({ isError }) => isError).map(({ message }) => message);
  if (errors.length > 0) throw new SteppeError({ code: 'TLS_FILES_UNUSABLE' }, errors.join('\n'));
}

/**
 * Checks the TLS settings as the start of an agent does. A block is taken to be meant for another machine if not even the
 * directories of its files exist.
 * @returns warnings
 * @throws TLS_FILES_UNUSABLE
 */
export function validateTls(config: AgentConfig, nowMs: number): readonly string[] {
  const willRenew = config.tls.autoRenew;
  const findings = tlsBlocks(config).flatMap((files): readonly TlsFinding[] => {
    const paths = filesOf(files);
    const block = loadBlock(files);
    const found = checkBlock(block, { config, nowMs, willRenew });
    if (paths.length > 0 && !paths.some(({ path }) => existsSync(dirname(path)))) {
      const unread = new Set([block.cas, block.own, block.key].map(({ problem }) => problem));
      const message = `${files.name}: the files were not checked, because this machine lacks their directory: ${paths.map(({ path }) => path).join(', ')}`;
      return [...found.filter((each) => !unread.has(each.message)), { isError: false, message }];
    }
    const due = expiriesOf(block, willRenew && files.name === 'tls', nowMs).filter((each) => nowMs >= warnsFrom(each));
    const ofCaKey = files.name === 'tls' ? checkCaKey(config, block) : [];
    return [...found, ...ofCaKey, ...due.map((each) => ({ isError: false, message: expiryWarning(each, nowMs) }))];
  });
  assertNoErrors(findings);
  return findings.map(({ message }) => message);
}

/**
 * The errors of TLS files that can be read but not decoded. Unlike those of {@link validateTls}, they depend neither on
 * the user nor on the time.
 */
export const findUndecodableTlsFiles = (config: AgentConfig): readonly string[] =>
  tlsBlocks(config)
    .flatMap(filesOf)
    .flatMap(({ setting, path }) => {
      try {
        decodeAsciiText(readFileSync(path), path);
        return [];
      } catch (error) {
        return isSteppeError(error, 'ENCODING_INVALID') ? `${setting}: ${error.message}` : [];
      }
    });

/** A running agent leaves this check to its issuer. */
function checkCaKey({ tls, dataDir }: AgentConfig, { cas, caFile }: LoadedBlock): readonly TlsFinding[] {
  if (tls.caKeyFile === '') return [];
  const file = { setting: 'tls.ca_key_file', path: fileInEffect(tls.caKeyFile, dataDir) };
  const { value: key, problem } = readPrivateKey(file);
  if (problem !== undefined) return [{ isError: true, message: problem }];
  const { value: trusted = [] } = cas;
  if (key === undefined || trusted.length === 0 || trusted.some((ca) => ca.checkPrivateKey(key))) return [];
  return [{ isError: true, message: problemWith(file, `is not the key of a CA in tls.ca_file ${caFile.path}`) }];
}
