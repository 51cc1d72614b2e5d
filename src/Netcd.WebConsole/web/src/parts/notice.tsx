import { signal } from '@preact/signals';
import type { ComponentChildren } from 'preact';
import { ApiError } from '../api/client';
import { Advice } from './advice';
import { Icon, type IconName } from './icon';

export interface Toast {
  id: number;
  text: string;
  action?: { label: string; run: () => void };
}

const toasts = signal<Toast[]>([]);
let lastId = 0;

/** Tells what has happened, for some seconds, to eyes and screen readers. */
export function tell(text: string, action?: Toast['action']): void {
  const id = ++lastId;
  toasts.value = [...toasts.value.slice(-2), action ? { id, text, action } : { id, text }];
  setTimeout(() => close(id), action ? 15_000 : 5_000);
}

const close = (id: number): void => void (toasts.value = toasts.value.filter((t) => t.id !== id));

export const Toasts = () => (
  <div class="toasts" role="status" aria-live="polite">
    {toasts.value.map((toast) => (
      <div class="toast" key={toast.id}>
        <span>{toast.text}</span>
        {toast.action && (
          <button
            type="button"
            class="plain"
            onClick={() => {
              close(toast.id);
              toast.action!.run();
            }}
          >
            {toast.action.label}
          </button>
        )}
        <button type="button" class="bare" aria-label="Close this message" onClick={() => close(toast.id)}>
          <Icon name="close" />
        </button>
      </div>
    ))}
  </div>
);

/** A request that failed: what happened, what to do, and a way to try again. */
export const Failure = ({ error, retry }: { error: ApiError; retry?: () => void }) => (
  <div class="notice bad" role="alert">
    <Icon name="critical" />
    <div>
      <strong>{error.message}</strong>
      {error.remedy && <Advice text={error.remedy} />}
      {retry && (
        <button type="button" onClick={retry}>
          Try again
        </button>
      )}
    </div>
  </div>
);

/** A place where nothing is, with what to make of it. */
export const Empty = ({ icon, title, children }: { icon: IconName; title: string; children?: ComponentChildren }) => (
  <div class="empty">
    <Icon name={icon} />
    <h2>{title}</h2>
    {children && <p>{children}</p>}
  </div>
);

/** Grey lines in the shape of what comes. */
export const Loading = ({ lines = 4, what }: { lines?: number; what: string }) => (
  <div class="loading" role="status" aria-label={`Loading ${what}`}>
    {Array.from({ length: lines }, (_, i) => (
      <span key={i} class={`bone w${i % 4}`} />
    ))}
  </div>
);
