import { Square } from "lucide-preact";
import { useEffect } from "preact/hooks";
import { may } from "../../api/caller";
import { deviceOf } from "../../api/devices";
import { change, get, v1 } from "../../api/rest";
import type { Job, Schema } from "../../api/types";
import { href } from "../../app/router";
import { count, dateTime, instant, sentence } from "../../lib/format";
import { useQuery } from "../../lib/query";
import { Button } from "../../ui/Button";
import { openDialog } from "../../ui/Dialog";
import { FormDialog } from "../../ui/FormDialog";
import { Card, Facts, PageHeader } from "../../ui/Layout";
import { Notice } from "../../ui/Notice";
import { Loaded } from "../../ui/States";
import { toast } from "../../ui/Toasts";
import { Parts } from "./Parts";
import { isFinished, jobName, JobState, Progress } from "./Progress";

/** The parameters that record the starter, or that the job needs only for itself. */
const internal = /^starter_|:|_id$|^(began|phased|request)$/;

export function JobDetail({ id }: { id: string }) {
  const query = useQuery(id, (signal) => get<Job>(v1`/xactions/${id}`, signal), 1000);
  const map = useQuery("map", (signal) => get<Schema["Map"]>(v1`/cluster/map`, signal));
  const names = new Map(map.data?.nodes.map((node) => [node.id, node.addresses.public]));
  const nameOf = (node?: string) => node && (names.get(node) ?? node);
  const current = query.data;
  // A job can become a duplicate a moment after its start. It then has nothing to show.
  const original = current?.duplicate_of;
  useEffect(() => {
    if (!original) return;
    toast("The same work had already been started. This is its job.");
    location.replace(href("jobs", original));
  }, [original]);
  const device = deviceOf(current?.bucket ?? "");
  return (
    <>
      <PageHeader title={current ? jobName(current) : "Job"} about={id} back={["Jobs", href("jobs")]}>
        {current &&
          (may("ManageJobs") || (current.kind === "bulk" && !may("ViewCluster") && current.parameters)) &&
          !isFinished(current) && (
            <Button icon={Square} onClick={() => openDialog(<StopJob job={current} />)}>
              Stop
            </Button>
          )}
      </PageHeader>
      <Loaded query={query}>
        {(job) => (
          <>
            {job.error && (
              <Notice
                tone={job.state === "failed" ? "bad" : "plain"}
                title={job.state === "failed" ? "Why it failed" : "Why it ended"}
              >
                {sentence(job.error)}
              </Notice>
            )}
            {job.why && !job.error?.includes(job.why) && (
              <Notice tone="warn" title="Last error">
                {sentence(job.why)}
              </Notice>
            )}
            {job.waiting && (
              <Notice tone="info" title="Why it waits">
                {sentence(job.waiting)}
              </Notice>
            )}
            <Card title="Progress" actions={<JobState job={job} />}>
              <Progress job={job} detailed />
              <Parts job={job} names={names} />
            </Card>
            <Card title="Details">
              <Facts
                rows={[
                  ["Device", device && <a href={href("devices", device)}>{device}</a>],
                  ["Bucket", !device && job.bucket && <a href={href("buckets", job.bucket)}>{job.bucket}</a>],
                  ["Runs on", nameOf(job.node)],
                  ["Target", nameOf(job.target)],
                  [
                    "Parameters",
                    Object.entries(job.parameters ?? {})
                      .filter(([name]) => !internal.test(name))
                      .map(([name, value]) => `${name}=${value}`)
                      .join(", "),
                  ],
                  ["Objects skipped", job.left && count(job.left)],
                  ["Attempts without progress", job.tries],
                  ["Created", dateTime(job.created)],
                  ["To undo it", job.kind === "rollback" && `Roll back to ${instant(job.created)}`],
                  ["Started", job.started && dateTime(job.started)],
                  ["Ended", job.ended && dateTime(job.ended)],
                ]}
              />
            </Card>
          </>
        )}
      </Loaded>
    </>
  );
}

const StopJob = ({ job }: { job: Job }) => (
  <FormDialog
    title={`Stop ${job.kind}`}
    submit="Stop the job"
    danger
    done="The job was stopped."
    onSubmit={() =>
      change("POST", job.kind === "bulk" ? v1`/buckets/${job.bucket!}/bulk/${job.id}/stop` : v1`/xactions/${job.id}/stop`)
    }
  >
    <p>
      Work that is done stays done.{" "}
      {job.kind === "rebalance"
        ? "Missing replicas are not restored until the next rebalance."
        : "If the cluster started the job by itself, it may start it again later."}
    </p>
  </FormDialog>
);
