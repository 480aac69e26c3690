import { isSecretName, REDACTED, redactUrlCredentials } from '@steppe/domain';

/** Further query parameters that carry credentials, as in signed URLs. */
const ACCESS = /^(?:sshkey|sig|.*signature)$/i;

/** Redacts passwords, tokens and keys in the URLs within a string. */
export const withoutSecrets = (text: string): string =>
  redactUrlCredentials(text).replace(/([?&])([^\s?&=#"]+)=([^\s&#"]+)/g, (whole, before: string, name: string) =>
    isSecretName(name) || ACCESS.test(name) ? `${before}${name}=${REDACTED}` : whole,
  );
