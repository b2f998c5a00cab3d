import { now } from "../../api/transport";
import type { Job } from "../../api/types";
import { bytes, duration, plural, sentence } from "../../lib/format";
import { Badge, Meter, type Tone } from "../../ui/Status";

const states: Record<Job["state"] | "unknown", [Tone, string]> = {
  pending: ["warn", "Waiting"],
  assigned: ["info", "Starting"],
  running: ["info", "Running"],
  completed: ["good", "Completed"],
  failed: ["bad", "Failed"],
  aborted: ["plain", "Stopped"],
  stuck: ["warn", "Stuck"],
  duplicate: ["plain", "Duplicate"],
  unknown: ["warn", "Not answering"],
};

export const isFinished = (job: Job) => ["completed", "failed", "aborted", "duplicate"].includes(job.state);

export const stateName = (job: Job) => states[job.state][1];

/** The kind, with the action of a bulk job. */
export const jobName = (job: Job) => [job.kind, job.kind === "bulk" && job.parameters?.action].filter(Boolean).join(" ");

export const JobState = ({ job }: { job: { state: keyof typeof states } }) => (
  <Badge tone={states[job.state][0]}>{states[job.state][1]}</Badge>
);

/** Why a job failed, waits or retries. */
export function reasonOf(job: Job): string | undefined {
  const reason = job.error || (isFinished(job) ? undefined : job.why || job.waiting);
  return reason && sentence(reason);
}

function timeLeft(job: Job): string {
  if (job.waiting) return "waiting";
  if (!job.objects_total && job.bytes_total && job.bytes >= job.bytes_total) return "finishing";
  if (!job.estimated_end) return "estimating the time left";
  return `about ${duration(Math.max(1, (Date.parse(job.estimated_end) - now()) / 1000))} left`;
}

export function Progress({ job, detailed }: { job: Job; detailed?: boolean }) {
  const figures = [plural(job.objects, "object"), bytes(job.bytes)];
  if (isFinished(job)) return <p class="muted">{figures.join(" · ")}</p>;
  const running = job.state === "running";
  const total = job.objects_total ? undefined : job.bytes_total; // set if the progress goes by bytes
  const words = [
    job.percent > 0 && `${job.percent}%`,
    total && `${bytes(Math.max(0, total - job.bytes))} of ${bytes(total)} to go`,
    running && (job.percent > 0 || total || job.estimated_end) && timeLeft(job),
    ...(!total && (detailed || job.percent === 0) ? figures : []),
    (detailed || total) && job.bytes_per_second && `${bytes(job.bytes_per_second)}/s`,
  ];
  return (
    <div class="progress">
      <Meter label={`Progress of ${job.kind}`} share={running && job.percent === 0 && !total ? undefined : job.percent / 100} />
      <p class="muted small">{words.filter(Boolean).join(" · ")}</p>
    </div>
  );
}
