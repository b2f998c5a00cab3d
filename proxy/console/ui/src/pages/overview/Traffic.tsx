import { get, v1 } from "../../api/rest";
import { now } from "../../api/transport";
import type { Schema } from "../../api/types";
import { useParameter } from "../../app/router";
import { bytes, count, latency, plural } from "../../lib/format";
import { useQuery } from "../../lib/query";
import { Chart } from "../../ui/Chart";
import { Card } from "../../ui/Layout";
import { Loaded } from "../../ui/States";

type History = Schema["PerformanceHistory"];
type Sample = Schema["PerformanceSample"];

const hour = 3600;
const overlapSeconds = 30;
const secondsOf = (sample: Sample) => Date.parse(sample.time) / 1000;

// It outlives the page. Only the newest samples are asked for again.
let kept: History | undefined;

async function load(signal: AbortSignal): Promise<History> {
  const last = kept?.samples.at(-1);
  const age = last ? Math.ceil(now() / 1000 - secondsOf(last)) : hour;
  const seconds = Math.min(Math.max(age, 0) + overlapSeconds, hour);
  const fresh = await get<History>(v1`/cluster/performance/history`, signal, { seconds });
  const from = fresh.samples[0] ? secondsOf(fresh.samples[0]) : Infinity;
  const older = kept?.samples.filter((s) => secondsOf(s) < from && secondsOf(s) > now() / 1000 - hour) ?? [];
  return (kept = { ...fresh, samples: [...older, ...fresh.samples] });
}

/** Charts of client requests, from the history that the nodes keep. */
export function Traffic() {
  const query = useQuery("traffic", load, 2500);
  const [minutes, setMinutes] = useParameter("minutes");
  const { samples = [], missing = [], interval_seconds: step = 0 } = query.data ?? {};
  const from = now() / 1000 - (Number(minutes) * 60 || hour);
  // A point without a sample interrupts the lines where no node was running.
  const points = samples
    .flatMap((sample, i): { time: number; sample?: Sample }[] => {
      const time = secondsOf(sample);
      const gap = i > 0 && time - secondsOf(samples[i - 1]!) > 3 * step;
      return gap ? [{ time: time - step }, { time, sample }] : [{ time, sample }];
    })
    .filter(({ time }) => time > from);
  const times = points.map(({ time }) => time);
  const line = (label: string, rate: Exclude<keyof Sample, "time">) => ({
    label,
    values: points.map(({ sample }) => sample?.[rate] ?? null),
  });
  const last = samples.at(-1);
  const failing = last?.server_errors ? `, ${count(Math.ceil(last.server_errors))} failing` : "";
  const without = missing.length > 0 ? `, without ${plural(missing.length, "node")}` : "";
  const span = (
    <select class="compact" aria-label="Time span" value={minutes} onChange={(event) => setMinutes(event.currentTarget.value)}>
      <option value="">Last hour</option>
      <option value="15">Last 15 minutes</option>
      <option value="5">Last 5 minutes</option>
    </select>
  );
  return (
    <div class="columns">
      <Card
        title="Throughput"
        about={last ? `${plural(Math.round(last.requests), "request")} per second${failing}${without}` : "Measuring…"}
      >
        <Loaded query={query}>
          {() => (
            <Chart
              times={times}
              series={[line("Read", "sent_bytes"), line("Write", "received_bytes")]}
              format={(n) => `${bytes(n)}/s`}
              binary
            />
          )}
        </Loaded>
      </Card>
      <Card title="Latency" about="From the request to the end of the reply" actions={span}>
        <Loaded query={query}>
          {() => (
            <Chart
              times={times}
              series={[line("Median", "median_seconds"), line("99th percentile", "p99_seconds")]}
              format={latency}
            />
          )}
        </Loaded>
      </Card>
    </div>
  );
}
