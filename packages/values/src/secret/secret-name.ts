/**
 * Whether a name suggests a secret value: it contains token, secret, password, passphrase, credential or private key in
 * any letter case, or ends with `key` as a separate word (`API_KEY`, `encryption-key`), or with `_AUTH`, `_PASS` or `_PWD`.
 */
export function isSecretName(name: string): boolean {
  const words = name.replace(/([a-z0-9])([A-Z])/g, '$1_$2').toUpperCase();
  return (
    /TOKEN|SECRET|PASSWORD|PASSWD|PASSPHRASE|CREDENTIAL|PRIVATE_?KEY/.test(words) ||
    /(^|[^A-Z0-9])(API|ACCESS|ENCRYPTION|SIGNING)?KEY$/.test(words) ||
    /_(AUTH|PASS|PWD)$/i.test(name)
  );
}
