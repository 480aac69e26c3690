interface AccessModesProps {
  readonly options: readonly string[];
  readonly chosen: readonly string[];
  readonly choose: (modes: readonly string[]) => void;
}

/** The access modes of a new volume. */
export const AccessModes = ({ options, chosen, choose }: AccessModesProps) => (
  <fieldset>
    <legend>Access modes (each job chooses one)</legend>
    {options.map((mode) => (
      <label key={mode}>
        <input
          type="checkbox"
          checked={chosen.includes(mode)}
          onChange={({ currentTarget: { checked } }) =>
            choose(options.filter((each) => (each === mode ? checked : chosen.includes(each))))
          }
        />{' '}
        {mode}
      </label>
    ))}
  </fieldset>
);
