import { errorMessage, findAddresses, type Interfaces } from '@steppe/values';
import { configError } from '../errors.js';

/**
 * Expands the go-sockaddr templates in an address setting, anywhere in the text: `{{ GetPrivateIP }}`, `{{ GetInterfaceIP
 * "eth0" }}`, `{{ GetAllInterfaces | include "name" "^eth" | exclude "type" "ipv6" | attr "address" }}`.
 * @param fallback - replaces a template that finds no address
 * @throws CONFIG_INVALID naming the setting and the template if it cannot be evaluated or finds no address
 */
export function fillAddressTemplate(text: string, key: string, interfaces: Interfaces, fallback = ''): string {
  return text.replace(/\{\{((?:[^}]|\}(?!\}))*)(\}\})?/g, (template, inner: string, closing?: string) => {
    if (closing === undefined) return template;
    let found: string;
    try {
      found = findAddresses(inner, interfaces) || fallback;
    } catch (error) {
      throw invalid(key, `${key}: cannot evaluate address template ${template}: ${errorMessage(error)}`);
    }
    if (found === '') throw invalid(key, `${key}: no address found for template ${template}`);
    return found;
  });
}

const invalid = (key: string, message: string): Error => configError({ code: 'CONFIG_INVALID', key }, message);
