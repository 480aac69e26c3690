/** The cases that may differ, by their subject in `docs/reference/differences.json`. Each pattern must match a difference. */
export const DIFFERENCES: Readonly<Record<string, readonly RegExp[]>> = {
  "Values that Nomad's template functions damage": [
    /^{{ (toLower|toUpper|sprig_(upper|lower|title|untitle|\w+case)) "a?\\x[ef]/,
    /^{{ sprig_(nospace|initials) "(é|😀|\\u|a?\\x[ef])/,
    /^{{ js "😀/,
    /^{{ (divide|modulo|minimum|maximum) (3 \(parseUint|\(parseUint "\d+"\) 3)/,
    /{{ sprig_duration(Round)? [^"]/,
    /{{ sprig_int(64)? ("1\.9"|\$s\.Data\.v5) /,
    /^{{ with nomadVar "shared\/items" }}{{ toJSON \. /,
  ],
  'Notation in templates': [
    /^{{ (toYAML "\\ufeff|sprig_dict "\\ufeff\S+ \S+ \| toYAML)/,
    /sprig_dict "k" (\(parseJSON `(-?\d{7}|1e-7|1e21|{"10")[^|]+|\$s\.Data\.v(9|11|15|16) )\| toTOML/,
    /^{{ printf "%(x|b|#o)" -?\d[.e]/,
    /^{{ sprig_b(32|64)dec /,
    /{{ (\$s\.Auth|\$s\.WrapInfo|nomadVar "") }}/,
  ],
};
