/** A `ref` that focuses its element when it appears. Outside of dialogs, `autofocus` works only once per page load. */
export const takeFocus = (element: HTMLElement | null): void => element?.focus();
