import { certificatesIn, fileInEffect, issuerIn } from '@steppe/certificates/internal';
import { readFileSync, rmSync } from 'node:fs';
import { isIP } from 'node:net';
import type { Issued } from '../cluster/enroll.js';
import { createFile, isPresent, rewriteFile } from '../machine/files.js';
import type { SetupHost } from '../machine/setup-host.js';
import type { Contact } from './contact-region.js';
import { issueLocally } from './founding-keys.js';
import {
  readCaKey,
  readTrustedCas,
  writeCertificate,
  writeIntroductionToken,
  writeTrustedCas,
  type Installation,
} from './installation.js';
import { pinsOf } from './membership.js';

/** Gives an agent the region's CAs and a certificate that works. @returns whether it has replaced the certificate */
export async function refreshCredentials(
  machine: Installation,
  contact: Contact | undefined,
  host: SetupHost,
): Promise<boolean> {
  const replaced =
    machine.layout.role === 'server'
      ? await refreshServer(machine, contact, host)
      : refreshClient(machine, contact, host);
  if (replaced !== undefined) host.print(`Replaced the ${replaced}.`);
  return replaced !== undefined;
}

const OF_PREVIOUS_CA = 'certificate of the previous CA';

/** A server has the key of the CA, so it needs neither a token nor a quorum unless that has changed. */
async function refreshServer(
  server: Installation,
  contact: Contact | undefined,
  host: SetupHost,
): Promise<string | undefined> {
  const { layout, settings } = server;
  const enrollment = contact?.enrollment;
  const secrets = enrollment?.ofServer;
  if (secrets?.stateSecret && !isPresent(layout.stateSecret))
    createFile(layout.stateSecret, secrets.stateSecret, 0o600);
  const adoptsCa = enrollment !== undefined && secrets !== undefined && hasMissedCa(server, enrollment);
  if (adoptsCa) {
    installKeyFile(layout.caKey, secrets.caKey, layout.dataDir);
    installKeyFile(layout.ca, enrollment.ca, layout.dataDir);
  }
  const fault = adoptsCa ? OF_PREVIOUS_CA : findFault(server, host);
  if (fault === undefined) return undefined;
  const agent = { role: layout.role, settings, key: readFileSync(layout.key, 'utf8') };
  const authority = { certificate: readTrustedCas(layout), key: readCaKey(layout) };
  writeCertificate(layout, await issueLocally(agent, authority, host.clock.now()));
  return fault;
}

/** A restore may bring back the CA from before a rotation, whose replacement would stay in effect. */
function installKeyFile(path: string, text: string, dataDir: string): void {
  rewriteFile(path, text);
  const effective = fileInEffect(path, dataDir);
  if (effective !== path) rmSync(effective);
}

function refreshClient(client: Installation, contact: Contact | undefined, host: SetupHost): string | undefined {
  const { layout } = client;
  const { issued, enrollment } = contact ?? {};
  if (enrollment?.introductionToken !== undefined) writeIntroductionToken(layout, enrollment.introductionToken);
  if (issued === undefined) return undefined;
  const fault = hasMissedCa(client, issued) ? OF_PREVIOUS_CA : findFault(client, host, issued);
  if (fault === undefined) return undefined;
  writeTrustedCas(layout, issued.ca);
  writeCertificate(layout, issued.certificate);
  return fault;
}

function hasMissedCa({ layout }: Installation, { ca }: Issued): boolean {
  const known = pinsOf(readTrustedCas(layout));
  const [current] = certificatesIn(readFileSync(layout.certificate, 'utf8'));
  return pinsOf(ca).some((pin) => !known.includes(pin)) || issuerIn(ca, String(current)) === undefined;
}

/** @param offered - to a client, whose names the server chooses @returns a name for the certificate, if it is unusable */
function findFault({ layout, settings }: Installation, { clock }: SetupHost, offered?: Issued): string | undefined {
  const chain = readFileSync(layout.certificate, 'utf8');
  const [current] = certificatesIn(chain);
  if (current === undefined || Date.parse(current.validTo) <= clock.now()) return 'expired certificate';
  if (Date.parse(current.validFrom) > clock.now()) return 'certificate that was not valid yet';
  if (issuerIn(readTrustedCas(layout), chain) === undefined) return OF_PREVIOUS_CA;
  const lacks = (address: string): boolean => {
    const has = (pem: string): boolean => certificatesIn(pem)[0]?.checkIP(address) !== undefined;
    return isIP(address) !== 0 && !has(chain) && (offered === undefined || has(offered.certificate));
  };
  if (lacks(settings.address)) return 'certificate of the previous address';
  // The outer address is checked only for a server, because a client's certificate has only one address.
  return layout.role === 'server' && lacks(settings.outerAddress) ? 'certificate without the outer address' : undefined;
}
