/** Time for a page to load its data and the user's permissions. */
const PATIENCE_MS = 10_000;

const buttonNamed = (name: string): HTMLElement | undefined =>
  Array.from(document.querySelectorAll<HTMLElement>('.page-head button')).find(
    (button) => button.textContent.trim() === name && button.closest('dialog') === null,
  );

/** Navigates, and presses a button in the header of the new page once it appears. */
export function pressAfter(navigate: () => void, name: string): void {
  const [from, before] = [location.pathname, buttonNamed(name)];
  navigate();
  const to = location.pathname;
  // The old page stays for a moment, and its button is for another object.
  const old = from === to ? undefined : before;
  const attempt = (): void => {
    if (location.pathname !== to) return observer.disconnect();
    const button = buttonNamed(name);
    if (button === undefined || button === old) return;
    observer.disconnect();
    button.click();
  };
  const observer = new MutationObserver(attempt);
  observer.observe(document.body, { childList: true, subtree: true });
  setTimeout(() => observer.disconnect(), PATIENCE_MS);
  attempt();
}
