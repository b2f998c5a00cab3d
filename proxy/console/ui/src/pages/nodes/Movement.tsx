import { get, v1 } from "../../api/rest";
import type { Cluster, Schema } from "../../api/types";
import { href } from "../../app/router";
import { useQuery } from "../../lib/query";
import { Card } from "../../ui/Layout";
import { Parts } from "../jobs/Parts";
import { isFinished, JobState, Progress } from "../jobs/Progress";
import { Repair } from "./Repair";

const titles: Record<string, [string, string]> = {
  rebalance: ["Rebalance", "Restores missing replicas across nodes"],
  resilver: ["Resilver", "Moves data among the disks of a node"],
  rebuild: ["Rebuild", "Restores erasure-coded shards"],
};

/** The jobs that are moving data between nodes or disks, or have just finished. Without one, it shows the work that waits. */
export function Movement({ cluster }: { cluster: Cluster }) {
  const query = useQuery("active", (signal) => get<Schema["Xactions"]>(v1`/xactions`, signal, { state: "active" }), 1000);
  const jobs = query.data?.xactions.filter((job) => job.kind in titles) ?? [];
  const shown = jobs.filter((job) => !isFinished(job) || job === jobs.findLast(({ kind }) => kind === job.kind));
  return (
    <>
      {jobs.every(isFinished) && <Repair cluster={cluster} />}
      {shown.map((job) => (
        <Card
          key={job.id}
          title={titles[job.kind]![0]}
          about={titles[job.kind]![1]}
          actions={
            <>
              <JobState job={job} />
              <a href={href("jobs", job.id)}>Details</a>
            </>
          }
        >
          <Progress job={job} detailed />
          {!isFinished(job) && <Parts job={job} names={new Map(cluster.nodes.map((node) => [node.id, node.addresses.public]))} />}
        </Card>
      ))}
    </>
  );
}
