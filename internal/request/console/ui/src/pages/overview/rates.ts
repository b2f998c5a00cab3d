// Turns the nodes' request counters into rates.
import type { Schema } from "../../api/types";

type Counters = Schema["NodeCounters"];

export interface Rates {
  received: number;
  sent: number;
  requests: number;
  errors: number;
  /** In seconds; null if no request finished. */
  median: number | null;
  p99: number | null;
}

/** Returns the rates per second between two readings. A node that restarted or did not answer is left out. */
export function ratesBetween(before: Counters[], after: Counters[]): Rates {
  const rates = { received: 0, sent: 0, requests: 0, errors: 0 };
  const histogram = new Map<number, number>();
  for (const now of after) {
    const old = before.find(({ node }) => node === now.node);
    if (!old || old.error || now.error || old.started !== now.started) continue;
    const seconds = now.uptime_seconds - old.uptime_seconds;
    if (seconds <= 0) continue;
    rates.received += (now.received_bytes - old.received_bytes) / seconds;
    rates.sent += (now.sent_bytes - old.sent_bytes) / seconds;
    rates.requests += (now.requests - old.requests) / seconds;
    rates.errors += (now.server_errors - old.server_errors) / seconds;
    now.latency?.forEach(({ up_to_seconds: bound, requests }, i) => {
      histogram.set(bound, (histogram.get(bound) ?? 0) + requests - (old.latency?.[i]?.requests ?? 0));
    });
  }
  return { ...rates, median: quantile(histogram, 0.5), p99: quantile(histogram, 0.99) };
}

/** Interpolates within the bucket that holds the quantile. */
function quantile(histogram: Map<number, number>, q: number): number | null {
  let rank = q * [...histogram.values()].reduce((a, b) => a + b, 0);
  let lower = 0;
  for (const [upper, requests] of histogram) {
    if (requests > 0 && rank <= requests) return lower + ((upper - lower) * rank) / requests;
    rank -= requests;
    lower = upper;
  }
  return null;
}
