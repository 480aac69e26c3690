export type Overlay = 'palette' | 'help';

let listener: ((overlay: Overlay) => void) | undefined;

/** Opens the command palette or the list of shortcuts. */
export const openOverlay = (overlay: Overlay): void => listener?.(overlay);

/** Sets who opens them. @returns a function that undoes this */
export function onOverlay(open: (overlay: Overlay) => void): () => void {
  listener = open;
  return () => (listener = undefined);
}

/** The shortcut of the palette, as this user's keyboard has it. */
export const PALETTE_KEYS = /Mac|iPhone|iPad/.test(navigator.userAgent) ? ['Cmd', 'K'] : ['Ctrl', 'K'];

const OFF_KEY = 'steppe.shortcuts-off';

/** Whether keys without Ctrl or Cmd are shortcuts. Speech input triggers them by accident. */
export const hasPlainKeys = (): boolean => localStorage.getItem(OFF_KEY) === null;

export const setPlainKeys = (isOn: boolean): void =>
  isOn ? localStorage.removeItem(OFF_KEY) : localStorage.setItem(OFF_KEY, 'true');
