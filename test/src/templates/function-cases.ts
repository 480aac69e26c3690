// Templates for the functions that read no data. Most are the product of calls and values; `§` stands for the value.

const words = (text: string): readonly string[] => text.trim().split(/\s+/);
const sprig = (names: string): readonly string[] => words(names).map((name) => `sprig_${name}`);
const called = (names: readonly string[], ...args: readonly string[]): readonly string[] =>
  names.flatMap((name) => args.map((each) => `${name} ${each}`));

/** Splits at line breaks, and at ` ; `. */
export const pipelines = (text: string): readonly string[] =>
  text
    .trim()
    .split(/\n| ; /)
    .map((each) => each.trim());

export const actions = (calls: readonly string[], values: readonly string[] = ['']): readonly string[] =>
  calls.flatMap((call) => values.map((value) => `{{ ${call.replaceAll('§', () => value)} }}`));

const json = (text: string): string => `(parseJSON \`${text}\`)`;

const TEXTS = pipelines(String.raw`
  "" ; "a" ; " Hello wORLD, it's a_b-c.d " ; "HTTPServer2go" ; "/a/../b//c.tar.gz" ; "__proto__" ; "1.0" ; "a\r\n\n\tb\n"
  "<a&'\"\\=+%$1>" ; "a\x00\x01\b\f\x7f" ; "é ßa İ Σ" ; "😀a 𐐨\uffee\U000e0001" ; "\ufeff\u00a0a\u2028\u0085"`);
const BINARY = pipelines(String.raw`"a\xff\xc3 b" ; "\xed\xa0\x80"`);

/** They keep bytes that are not UTF-8, or escape them. */
const BYTE_CALLS = [
  ...called(
    words(`print println len html js urlquery trimSpace base64Encode base64URLEncode sha256Hex md5sum toJSON
    toUnescapedJSON toYAML`),
    '§',
  ),
  ...called(
    sprig(`trim quote squote sha1sum sha256sum sha512sum adler32sum b64enc b32enc regexQuoteMeta base dir clean ext
    isAbs osBase osDir osClean osExt osIsAbs`),
    '§',
  ),
  ...called(
    words('split trim trimPrefix trimSuffix regexMatch hmacSHA256Hex contains in eq ne lt le gt ge'),
    '"a" §',
    '"" §',
    '"😀" §',
  ),
  ...called(
    sprig('trimall trimAll trimPrefix trimSuffix contains hasPrefix hasSuffix split splitList'),
    '"a" §',
    '"" §',
  ),
  ...called(sprig('regexMatch mustRegexMatch regexFind mustRegexFind'), '"[^a]+" §'),
  ...called(sprig('regexFindAll mustRegexFindAll regexSplit mustRegexSplit'), '"." § -1', '"a*" § 2'),
  ...called(
    sprig('regexReplaceAll mustRegexReplaceAll regexReplaceAllLiteral mustRegexReplaceAllLiteral'),
    '"(.)" § "<$1>"',
  ),
  ...called(['indent', ...sprig('abbrev trunc repeat indent nindent wrap')], '2 §', '6 §'),
  ...called(['replaceAll', 'regexReplaceAll', 'sprig_replace'], '"" "-" §', '"a" "$&$0" §'),
  ...called(['printf'], ...words('%q %+q %#q %x %.2X %8.2s %-9v| %#v %d').map((format) => `"${format}" §`)),
  ...pipelines(`
    § | base64Encode | base64Decode ; § | base64URLEncode | base64URLDecode ; § | sprig_b64enc | sprig_b64dec
    § | sprig_b32enc | sprig_b32dec ; § | toJSON | parseJSON ; § | toYAML | parseYAML ; sprig_trunc -3 § ; sprig_substr 0 3 §
    sprig_abbrevboth 5 10 § ; sprig_wrapWith 3 "|" § ; sprig_splitn " " 2 § ; split " " § | join "," ; sprig_dict § § | toTOML
    sprig_dict § § | toYAML ; sprig_dict § § | explodeMap ; envOrDefault § §`),
];

const LETTER_CALLS = called(
  [
    ...words('toLower toUpper toTitle'),
    ...sprig('upper lower title untitle nospace initials swapcase snakecase camelcase kebabcase'),
  ],
  '§',
);

/** JSON of every type. */
export const JSON_VALUES: readonly string[] = [
  ...words(String.raw`0 -0 1 -7 1.0 1.50 0.1 1e3 1E+3 1e-7 1000000 1e21 9007199254740993 9223372036854775807
    -9223372036854775808 18446744073709551615 123456789012345678901234567890 0.12345678901234567890123 true false null "" "12"
    "😀<é>" "\ud800x\udc80" [] {} [1.0,"a",[true,{}]] {"10":1,"9":2,"__proto__":{"constructor":9007199254740993},"":"","😀":null,"\uffee":[]}`),
];

/** Calls that take a value of any type. */
export const VALUE_CALLS: readonly string[] = [
  ...called(words('print not html js urlquery toJSON toJSONPretty toUnescapedJSON toUnescapedJSONPretty toYAML'), '§'),
  ...called(
    sprig(`toJson mustToJson toPrettyJson mustToPrettyJson toRawJson mustToRawJson toString toStrings quote squote empty
    typeOf kindOf sortAlpha float64 ceil floor duration durationRound int int64 toDecimal`),
    '§',
  ),
  ...called(
    [...words('print and or'), ...sprig('default coalesce all any cat list tuple deepEqual')],
    '§ 1',
    '1 §',
    '§ §',
  ),
  ...called(['printf'], ...words('%v %+v %#v %s %d %.2f %g %q %t %T %5v').map((format) => `"${format}" §`)),
  ...pipelines(`
    § ; sprig_dict "k" § | toTOML ; sprig_dict "k" § | toYAML ; sprig_join "," § ; in (sprig_list §) § ; in (sprig_list §) "1"
    sprig_typeIs "string" § ; sprig_typeIsLike "float64" § ; sprig_kindIs "map" § ; sprig_ternary § 1 true
    sprig_list § | sprig_deepCopy ; sprig_list § | sprig_mustDeepCopy`),
];

const INTEGERS = pipelines('1 ; -7 ; 9007199254740993 ; 9223372036854775807 ; (parseUint "18446744073709551615")');
const FLOATS = pipelines('1.0 ; -2.5 ; 0.1 ; 1e15 ; 1e-7');
const NUMBER_CALLS = [
  ...called(
    words('add subtract multiply divide minimum maximum'),
    ...['§ 3', '3 §', '§ §', '§ 0.5'].map((args) => `${args} | printf "%v %[1]T"`),
  ),
  ...called(sprig('add sub mul div mod max biggest min maxf minf round addf subf mulf divf'), '§ 3'),
  ...called([...sprig('add1 add1f duration durationRound'), 'toJSON', 'toYAML'], '§'),
  ...called(['printf'], ...words('%x %#o %b %e %+08.3f %G %c %U %q %#v %05d').map((format) => `"${format}" §`)),
];

const LISTS = [...['[]', '[1]', '[1,"a",null,1,"",[2],{"b":0}]'].map(json), '(split "," "b,a,b")'];
const LIST_CALLS = [
  ...called(
    sprig(
      'first mustFirst last mustLast rest mustRest initial mustInitial reverse mustReverse compact mustCompact uniq mustUniq concat slice mustSlice',
    ),
    '§',
  ),
  ...called(sprig('append push mustAppend mustPush prepend mustPrepend without mustWithout'), '§ "a"'),
  ...called(sprig('has mustHas chunk mustChunk'), '2 §'),
  ...called(words('containsAll containsAny containsNone containsNotAll'), '(sprig_list "a" 1.0) §', 'sprig_list §'),
  'slice § 0 0',
].flatMap((call) => [call, `${call} | toJSON`]);

const OTHER_MAP = json('{"a":{"c":2},"b":0,"n":1,"e":"x","z":null,"l":[]}');
const MAPS = ['{}', '{"a":{"b":1},"b":5,"n":null,"e":"","z":1,"l":[1],"__proto__":1,"10":1,"9":2}'].map(json);
const MAP_CALLS = [
  ...called(
    ['mergeMap', 'mergeMapWithOverride', ...sprig('merge mustMerge mergeOverwrite mustMergeOverwrite')],
    `§ ${OTHER_MAP}`,
  ),
  ...called(['index', ...sprig('get unset hasKey pick omit')], '§ "__proto__"', '§ "constructor"', '§ "n"'),
  ...pipelines(`sprig_set § "__proto__" 2 ; sprig_pluck "b" § § ; sprig_keys § | sprig_sortAlpha ; sprig_values § | sprig_sortAlpha
    sprig_dig "a" "b" 0 § ; §.constructor ; §.n`),
].flatMap((call) => [call, `${call} | toJSON`]);

const NUMERALS = words(
  '"" "010" "0x1F" "1_000" "+5" "1.0" "1.9" "1e3" "x" "9007199254740993" "9223372036854775808" "1e999"',
);
const YAML = pipelines(String.raw`
  "" ; "~" ; "[yes, No, on, 0o7, 010, 0x1f, 1_000, 1.0, 1e3, .inf, 1:30]" ; "[9007199254740993, 18446744073709551615, 99999999999999999999]"
  "{__proto__: 1, a: {b: []}}" ; "{10: a, 9: b}" ; "a: &x {b: 1}\nc: {<<: *x}" ; "a: |\n  😀\n" ; "2001-02-03" ; "!!binary /w==" ; "{a: 1, a: 2}"`);

const OTHERS = pipelines(String.raw`
  env "NOMAD_TASK_NAME" ; env "__proto__" ; mustEnv "NOMAD_GROUP_NAME" ; env "node.unique.name" ; file "" ; sprig_hello
  timestamp | len ; timestamp "unix" | len ; timestamp "MST Z07:00" ; sockaddr "GetAllInterfaces | include \"flags\" \"loopback\" | include \"type\" \"IPv4\" | attr \"address\""
  parseInt "-9223372036854775808" ; parseInt "" ; parseUint "007" ; parseFloat "1e21" ; parseFloat "0x1p-2" ; parseFloat "-inf"
  parseFloat "NaN" | not ; parseBool "T" ; parseBool "" ; parseJSON "" ; parseJSON "\"a\xff\"" ; parseJSON "{\"a\":1,\"a\":2}"
  range loop 2 5 }}{{ . }}{{ end ; range $n := 3 }}{{ $n }}{{ end ; splitToMap "," "=" "a=1,__proto__=2,b=c=d" ; splitToMap "," "=" ""
  sprig_repeat 60 "\xff" | sprig_dict "a" | toYAML ; '\xff' ; sprig_camelcase "a-_b" ; index "é" 1 ; slice "é😀" 1 3 ; eq (print "\xc3" "\xa9") "é" ; print "\xc3" "\xa9" | toJSON
  scratch.Set "a" 1 ; scratch.SetX "a" 2 ; scratch.Get "a" ; scratch.Get "none" ; scratch.Key "__proto__" ; scratch.MapSet "m" "10" 1
  scratch.MapSetX "m" "9" 2 ; scratch.MapValues "m" ; scratch.MapValues "none" | toJSON
  sprig_plural "a" "b" 2 ; sprig_until 3 ; sprig_until 0 | toJSON ; sprig_untilStep 9 0 -4 ; sprig_seq 1 2 6 ; sprig_fromJson "{"
  sprig_mustFromJson "[1e21]" ; sprig_durationRound "49h" ; sprig_regexFindAll "x" "a" -1 | toJSON
  sprig_b64dec "YQ!=" ; sprig_b32dec "!" ; base64Decode "YW\nJj" ; sprig_semver "v1.2.3-a+b" ; sprig_semver "1.2" | toJSON
  with sprig_semver "v1.2.3-a+b" }}{{ println .Major .Minor .Patch .Prerelease .Metadata .Original (.Compare .) }}{{ end
  sprig_semverCompare "^1.2 || 3.x" "1.9.0" ; sprig_urlParse "https://u:p@example.test:8/a%20b?q=1#f"
  sprig_urlParse "https://u:p@example.test:8/a%20b?q=1#f" | sprig_urlJoin
  file (print (env "NOMAD_SECRETS_DIR") "/vault_token") | sprig_trunc 4 ; printf "%.0e %.1g %.2g %.0f %.2f" 2.5 0.25 125.0 0.5 1.005
  with sprig_semver "v1.2.3-a+b" }}{{ println .IncMajor .IncMinor .IncPatch (.Equal .) (.LessThan .) (.GreaterThan .) }}{{ end
  printf "%#08x % d %.0d|%+q %#x" 255 1 0 'é' "" ; printf "%#04o %#o % 05d" 8 0 1 ; sprig_round -2.5 0 ; sprig_maxf 1 "2" ; sprig_untilStep 0 0 1 | toJSON
  sprig_repeat 500000 "é😀" | toJSON | parseJSON | base64Encode | base64Decode | sha256Hex
  print (sprig_repeat 500 "[") (sprig_repeat 500 "]") | parseJSON | toJSON | len`);

export const FUNCTION_CASES: readonly string[] = [
  ...actions([...BYTE_CALLS, ...LETTER_CALLS], [...TEXTS, ...BINARY]),
  ...actions(VALUE_CALLS, JSON_VALUES.map(json)),
  ...actions(NUMBER_CALLS, [...INTEGERS, ...FLOATS]),
  ...actions(['modulo 3 §'], INTEGERS),
  ...actions(LIST_CALLS, LISTS),
  ...actions(MAP_CALLS, MAPS),
  ...actions(called(sprig('atoi int int64 float64 toDecimal duration'), '§'), NUMERALS),
  ...actions(['parseYAML §', 'parseYAML § | toYAML'], YAML),
  ...actions(OTHERS),
];

/** Each costs a job. */
export const FAILING_CASES: readonly string[] = actions(
  pipelines(
    'sprig_fail "x" ; call 1 ; plugin "true" ; writeToFile "" "" "" "" "" ; executeTemplate "x" ; parseJSON "1e999"',
  ),
);
