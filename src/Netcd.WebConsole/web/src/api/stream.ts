import { ApiError, address, signedOut } from './client';
import { credentials } from './credentials';

/**
 * Reads server-sent events until the server ends them or `stop` is raised. Unlike the browser's EventSource it tells why a server says no.
 * The first event is `open`, with the revision at which the stream starts.
 */
export async function listen(
  call: string,
  query: Record<string, string | number | null | undefined>,
  stop: AbortSignal,
  take: (event: string, data: string) => void,
): Promise<void> {
  const headers = { ...credentials(), Accept: 'text/event-stream' };
  const response = await fetch(address(call, query), { signal: stop, headers });
  if (response.status === 401) {
    signedOut.value = true;
  }
  if (!response.ok || !response.body) {
    const told = (await response.json().catch(() => ({}))) as { error?: string; remedy?: string; code?: string };
    throw new ApiError(response.status, told.code ?? 'unavailable', told.error ?? `The server responded with status ${response.status}.`, told.remedy ?? null);
  }

  take('open', response.headers.get('X-Netcd-Console-From') ?? '');
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';
  for (;;) {
    const { done, value } = await reader.read();
    if (done) {
      return;
    }
    const messages = (rest + value).split('\n\n');
    rest = messages.pop()!;
    for (const message of messages) {
      const fields = message.split('\n').filter((line) => !line.startsWith(':'));
      const field = (name: string) => fields.filter((line) => line.startsWith(name + ': ')).map((line) => line.slice(name.length + 2));
      if (fields.length > 0) {
        take(field('event')[0] ?? 'message', field('data').join('\n'));
      }
    }
  }
}
