import { SteppeError } from '@steppe/values';
import type { Hcl1SyntaxDetail } from '@steppe/hcl/internal';

/** The location of a setting. */
interface SettingSource {
  /** Path of the file, or name of the flag or variable. */
  readonly file: string;
  readonly line?: number;
  /** Dotted path of the setting. */
  readonly key: string;
}

/** Error codes of this package. */
export type ConfigErrorDetail =
  /** The text is not HCL (version 1) or not JSON. Message: `At <line>:<column>: …`. */
  | Hcl1SyntaxDetail
  /** A file or directory cannot be read. Message: `Error loading configuration from <path>: …`. */
  | { readonly code: 'CONFIG_UNREADABLE'; readonly path: string }
  /**
   * A file is invalid; the cause has the reason. Message: `Error loading configuration from <path>: Error loading <file>:
   * …`.
   */
  | { readonly code: 'CONFIG_FILE_INVALID'; readonly path: string; readonly file: string }
  /** Unknown keys. Message: `<block path> unexpected keys <k1>, <k2>`. */
  | ({ readonly code: 'CONFIG_KEY_UNKNOWN' } & SettingSource)
  /** A value has the wrong type or is out of range. */
  | ({ readonly code: 'CONFIG_VALUE_INVALID' } & SettingSource)
  /** The combined settings are invalid. */
  | { readonly code: 'CONFIG_INVALID'; readonly key: string }
  /** A command-line flag is unknown or has an invalid value. */
  | { readonly code: 'FLAG_INVALID'; readonly flag: string };

export type ConfigError = SteppeError<ConfigErrorDetail>;

export function configError(detail: ConfigErrorDetail, message: string, cause?: unknown): ConfigError {
  return new SteppeError(detail, message, cause === undefined ? undefined : { cause });
}
