import { computed, signal } from '@preact/signals';
import { ApiError, explain, get } from '../api/client';
import type { Overview, Series } from '../api/types';

export const overview = signal<Overview | null>(null);
export const overviewError = signal<ApiError | null>(null);

/** Whether the server hides the members of a working cluster, as it does from a user who is not signed in. */
export const isWithheld = computed(() => overview.value?.members.length === 0 && overview.value.state !== 'down');

/** How far the server's clock is ahead of this one, as far as the newest overview tells; it may be off by some seconds. */
export const clockAhead = signal(0);

export const series = signal<Series | null>(null);

export async function loadOverview(): Promise<void> {
  try {
    overview.value = await get<Overview>('overview');
    clockAhead.value = overview.value.at - Date.now();
    overviewError.value = null;
  } catch (error) {
    overviewError.value = explain(error);
  }
}

export async function loadSeries(): Promise<void> {
  try {
    series.value = await get<Series>('series');
  } catch {
    // The charts keep their data and label it as stale when it gets old.
  }
}
