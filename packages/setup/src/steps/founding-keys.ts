import { createCa, createCertificateRequest, issueCertificate, type CertificateAuthority } from '@steppe/certificates';
import { agentNames, openCa, type AgentRole } from '@steppe/certificates/internal';
import { errorMessage } from '@steppe/values';
import { randomBytes, randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { refusal } from '../errors.js';
import { readIfPresent } from '../machine/files.js';
import { KEY_FILES } from '../plan/layout.js';
import { durationMs, hostsOf, type Settings } from '../plan/settings.js';

/** What the first server of a region brings, and the others get from it. */
export interface FoundingKeys {
  readonly ca: string;
  readonly caKey: string;
  readonly stateSecret: string;
  readonly pendingToken: string;
  readonly pendingRestore?: string;
}

const CA_LIFETIME_MS = 10 * 365 * 86_400_000;
const UUID = /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/i;

export const randomKey = (): string => randomBytes(32).toString('base64');

export async function generateKeys(nowMs: number): Promise<FoundingKeys> {
  const { certificate, key } = await createCa({ name: 'Steppe CA', nowMs, lifetimeMs: CA_LIFETIME_MS });
  return { ca: certificate, caKey: key, stateSecret: `${randomKey()}\n`, pendingToken: `${randomUUID()}\n` };
}

/** With the old management token, the command line keeps working when a snapshot replaces the tokens. @throws SETUP_REFUSED */
export function readBackupKeys(directory: string, nowMs: number): FoundingKeys {
  const read = (name: string): string => readFileSync(join(directory, name), 'utf8');
  try {
    const [ca, caKey, stateSecret] = [read(KEY_FILES.ca), read(KEY_FILES.caKey), read(KEY_FILES.stateSecret)];
    if (Date.parse(openCa({ certificate: ca, key: caKey }).certificate.validTo) <= nowMs)
      throw new Error('the CA has expired');
    if (stateSecret.trim() === '') throw new Error(`${KEY_FILES.stateSecret} is empty`);
    const token = readIfPresent(join(directory, KEY_FILES.token))?.trim() ?? randomUUID();
    if (!UUID.test(token)) throw new Error(`${KEY_FILES.token} is not the secret ID of a token`);
    return { ca, caKey, stateSecret, pendingToken: `${token}\n` };
  } catch (error) {
    throw refusal({
      cause: `The keys in ${directory} cannot be used: ${errorMessage(error)}.`,
      remedy: `Name a directory with the files ${KEY_FILES.ca}, ${KEY_FILES.caKey} and ${KEY_FILES.stateSecret} of a server.`,
    });
  }
}

/** Issues the certificate of an agent on the machine that has the CA's key. */
export async function issueLocally(
  agent: { readonly role: AgentRole; readonly settings: Settings; readonly key: string },
  authority: CertificateAuthority,
  nowMs: number,
): Promise<string> {
  const { role, settings, key } = agent;
  const names = agentNames(role, settings.region, hostsOf(settings));
  const request = await createCertificateRequest(key);
  return issueCertificate({ request, ...names, nowMs, lifetimeMs: durationMs(settings.certificateTtl) }, authority);
}
