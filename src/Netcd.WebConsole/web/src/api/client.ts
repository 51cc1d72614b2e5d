import { batch, signal } from '@preact/signals';
import { toUrl } from './bytes';
import { credentials } from './credentials';
import { mayChange } from './permission';

/** An answer that says no: what happened, and what to do. */
export class ApiError extends Error {
  constructor(
    readonly status: number,
    readonly code: string,
    message: string,
    readonly remedy: string | null,
    readonly body: unknown = null,
  ) {
    super(message);
  }
}

/** When the server answered last, and since when it does not; the banner tells people. */
export const lastAnswer = signal<number | null>(null);
export const silentSince = signal<number | null>(null);

/** Set when a call says that nobody is signed in any more. */
export const signedOut = signal(false);

/** Counts this tab's attempts to change keys, so that views can read them again. */
export const writes = signal(0);

/** Counts the presses of Refresh, after which every part of the view reads its data again. */
export const refreshes = signal(0);

const TIMEOUT = 15_000;

type Query = Record<string, string | number | null | undefined>;

/** Address of a call. Keys in the query are base64 as in answers. */
export function address(call: string, query: Query = {}): string {
  const parts = Object.entries(query)
    .filter(([, value]) => value !== null && value !== undefined && value !== '')
    .map(([name, value]) => `${name}=${encodeURIComponent(String(value))}`);
  return `/console/api/${call}${parts.length > 0 ? '?' + parts.join('&') : ''}`;
}

/** A key for a query. */
export const keyed = (base64: string | null | undefined): string | undefined => (base64 ? toUrl(base64) : undefined);

async function call<T>(method: string, url: string, body?: unknown, signal?: AbortSignal): Promise<T> {
  const timeout = AbortSignal.timeout(TIMEOUT);
  let response: Response;
  let answer: unknown;
  try {
    response = await fetch(url, {
      method,
      headers: {
        ...credentials(),
        ...(method === 'GET' ? {} : { 'X-Netcd-Console': '1' }),
        ...(body === undefined ? {} : { 'Content-Type': 'application/json' }),
      },
      body: body === undefined ? undefined : JSON.stringify(body),
      signal: signal ? AbortSignal.any([signal, timeout]) : timeout,
    });
    answer = response.status === 204 ? null : await response.json().catch(() => null);
  } catch (error) {
    if (signal?.aborted) {
      throw error;
    }
    silentSince.value ??= Date.now();
    throw new ApiError(0, 'unavailable', 'This member is not responding.', 'Check that it is running and that you can reach it.');
  }

  batch(() => {
    lastAnswer.value = Date.now();
    silentSince.value = null;
  });
  if (response.ok) {
    return answer as T;
  }

  const told = (answer ?? {}) as { error?: string; remedy?: string | null; code?: string };
  if (response.status === 401 && !url.endsWith('/session')) {
    signedOut.value = true;
  }
  throw new ApiError(response.status, told.code ?? 'unavailable', told.error ?? `The server responded with status ${response.status}.`, told.remedy ?? null, answer);
}

/** Every request that may change keys goes through here, so a read-only tab cannot send one. */
async function change<T>(method: string, name: string, query?: Query, body?: unknown): Promise<T> {
  if (name === 'session' || name === 'decode') {
    return call<T>(method, address(name), body);
  }
  if (!(await mayChange())) {
    throw new ApiError(403, 'readOnly', 'This tab is read-only, so nothing was changed.', null);
  }
  try {
    return await call<T>(method, address(name, query), body);
  } catch (error) {
    const { status, code, message, remedy } = explain(error);
    throw code === 'unavailable' ? new ApiError(status, code, `${message} The change may have been made.`, remedy) : error;
  } finally {
    writes.value++;
  }
}

export const get = <T>(name: string, query?: Query, signal?: AbortSignal): Promise<T> => call<T>('GET', address(name, query), undefined, signal);
export const put = <T>(name: string, body: unknown): Promise<T> => change<T>('PUT', name, {}, body);
export const post = <T>(name: string, body: unknown, query?: Query): Promise<T> =>
  change<T>('POST', name, query, body);
export const remove = <T>(name: string, query?: Query): Promise<T> => change<T>('DELETE', name, query);

/** What people are told about a failure. */
export function explain(error: unknown): ApiError {
  return error instanceof ApiError ? error : new ApiError(0, 'invalid', error instanceof Error ? error.message : String(error), null);
}
