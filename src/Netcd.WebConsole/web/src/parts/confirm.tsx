import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';

/** Longer than the gap between two presses that were meant as one. */
const READING_TIME = 1_000;

interface Props {
  /** Identifies what the user agrees to. It must change whenever the dialog shows something else. */
  question: string | number;
  isBusy: boolean;
  isRisky?: boolean;
  press: () => void;
  children: ComponentChildren;
}

/**
 * The button that confirms a dialog. When the question changes, the button loses the focus and is disabled for a
 * moment, so that a press that was meant for the previous question cannot answer the new one.
 */
export function Confirm({ question, isBusy, isRisky, press, children }: Props) {
  const button = useRef<HTMLButtonElement>(null);
  const [seen, setSeen] = useState(question);
  useLayoutEffect(() => {
    if (question === seen) {
      return;
    }
    const footer = button.current!.parentElement!;
    footer.tabIndex = -1;
    footer.focus();
    const timer = setTimeout(() => setSeen(question), READING_TIME);
    return () => clearTimeout(timer);
  }, [question, seen]);
  return (
    <button
      ref={button}
      type="button"
      class={isRisky ? 'danger' : 'primary'}
      disabled={isBusy || question !== seen}
      onClick={press}
    >
      {children}
    </button>
  );
}
