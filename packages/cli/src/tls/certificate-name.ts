import { der } from '@steppe/values';

/** The parts of the name of a certificate's owner, in the order in which certificates have them. */
const PARTS = {
  country: [0x55, 0x04, 0x06],
  province: [0x55, 0x04, 0x08],
  locality: [0x55, 0x04, 0x07],
  streetAddress: [0x55, 0x04, 0x09],
  postalCode: [0x55, 0x04, 0x11],
  organization: [0x55, 0x04, 0x0a],
  organizationalUnit: [0x55, 0x04, 0x0b],
  commonName: [0x55, 0x04, 0x03],
} as const;

export type CertificateName = { readonly [Part in keyof typeof PARTS]?: string };

/** The name as certificates contain it. */
export function encodeName(name: CertificateName): Buffer {
  const parts = Object.entries(PARTS).flatMap(([part, id]) => {
    const text = name[part as keyof typeof PARTS];
    return text === undefined ? [] : [der.set(der.sequence(der.objectId(...id), encodeText(text)))];
  });
  return der.sequence(...parts);
}

const encodeText = (text: string): Buffer =>
  /^[\w '()+,./:=?-]*$/.test(text) && !text.includes('_') ? der.printableString(text) : der.utf8String(text);
