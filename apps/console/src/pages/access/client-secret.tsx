interface ClientSecretProps {
  /** `undefined` keeps the stored secret. */
  readonly value: string | undefined;
  readonly isStored: boolean;
  readonly onChange: (value: string | undefined) => void;
}

/** A stored secret has no field until the user asks for one, so that a password manager cannot replace it. */
export function ClientSecret({ value, isStored, onChange }: ClientSecretProps) {
  if (isStored && value === undefined) {
    return (
      <div class="access-secret">
        <span class="quiet">The client secret is stored, and cannot be shown.</span>
        <button type="button" onClick={() => onChange('')}>
          Replace secret
        </button>
      </div>
    );
  }
  return (
    <div class="access-secret">
      <label>
        Client secret
        <input
          type="password"
          autocomplete="new-password"
          value={value ?? ''}
          onInput={({ currentTarget }) => onChange(currentTarget.value)}
        />
      </label>
      {isStored ? (
        <button type="button" onClick={() => onChange(undefined)}>
          Keep stored secret
        </button>
      ) : null}
    </div>
  );
}
