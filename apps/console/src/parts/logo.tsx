/** The picture of icon.svg. */
export function Logo() {
  return (
    <svg viewBox="0 0 16 16" aria-hidden="true">
      <path fill="#17301f" d="M0 0h16v16H0z" />
      <path fill="#4fa56a" d="M0 12c3-4 5-4 8-1s5 2 8-1v6H0z" />
      <circle cx="11" cy="5" r="2.25" fill="#f0ab45" />
    </svg>
  );
}
