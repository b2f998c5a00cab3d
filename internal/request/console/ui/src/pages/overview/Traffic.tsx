import { get, v1 } from "../../api/rest";
import { now } from "../../api/transport";
import type { Schema } from "../../api/types";
import { bytes, count, latency } from "../../lib/format";
import { useQuery } from "../../lib/query";
import { Chart } from "../../ui/Chart";
import { Card } from "../../ui/Layout";
import { Loaded } from "../../ui/States";
import { ratesBetween, type Rates } from "./rates";

const everyMs = 2000;
const keptSeconds = 300;
const gapSeconds = 15;

// The history outlives the page, so that it is still there after a visit to another one.
let samples: { time: number; rates?: Rates }[] = [];
let previous: Schema["NodeCounters"][] = [];

async function sample(signal: AbortSignal) {
  const { nodes } = await get<Schema["Performance"]>(v1`/cluster/performance`, signal);
  const time = now() / 1000;
  const continuous = time - (samples.at(-1)?.time ?? 0) < gapSeconds;
  samples = samples.filter((old) => old.time > time - keptSeconds && old.time < time);
  samples.push({ time, rates: continuous ? ratesBetween(previous, nodes) : undefined });
  previous = nodes;
  return samples;
}

/** Live charts of client requests. */
export function Traffic() {
  const query = useQuery("traffic", sample, everyMs);
  const last = query.data?.at(-1)?.rates;
  const times = query.data?.map(({ time }) => time) ?? [];
  const line = (label: string, rate: keyof Rates) => ({
    label,
    values: query.data?.map(({ rates }) => rates?.[rate] ?? null) ?? [],
  });
  const failing = last?.errors ? `, ${count(Math.ceil(last.errors))} failing` : "";
  return (
    <div class="columns">
      <Card title="Throughput" about={last ? `${count(last.requests)} requests per second${failing}` : "Measuring…"}>
        <Loaded query={query}>
          {() => (
            <Chart
              times={times}
              series={[line("Read", "sent"), line("Write", "received")]}
              format={(n) => `${bytes(n)}/s`}
              binary
            />
          )}
        </Loaded>
      </Card>
      <Card title="Latency" about="From the request to the end of the reply">
        <Loaded query={query}>
          {() => <Chart times={times} series={[line("Median", "median"), line("99th percentile", "p99")]} format={latency} />}
        </Loaded>
      </Card>
    </div>
  );
}
