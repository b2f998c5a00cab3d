import { useState } from "preact/hooks";
import { hasStatus, isTemporary } from "../../api/errors";
import { change, get, v1 } from "../../api/rest";
import type { Job } from "../../api/types";
import { href } from "../../app/router";
import { plural } from "../../lib/format";
import { toast } from "../../ui/Toasts";
import { isFinished, Progress, reasonOf } from "./Progress";

const pollMs = 400;
/** Behind a load balancer, the next node may not have heard of a new job yet. */
const unknownPollsMax = 25;

/** Lets a dialog start jobs and wait for them. The wait outlasts the dialog, so that the result is always reported. */
export function useJobs() {
  const [shown, setShown] = useState<Job>();

  async function follow(job: Job): Promise<Job> {
    for (let polls = 0; !isFinished(job); polls++) {
      setShown(job);
      await new Promise((resolve) => setTimeout(resolve, pollMs));
      job = await get<Job>(v1`/xactions/${job.id}`).catch((error) => {
        if (isTemporary(error) || (hasStatus(error, 404) && polls < unknownPollsMax)) return job;
        throw error;
      });
    }
    setShown(undefined);
    return job;
  }

  /** Starts a job for each body, and returns the number of objects that they did. past names the work, as in "deleted". */
  async function run<Body extends { prefix: string }>(path: string, bodies: Body[], past: string, closed: AbortSignal) {
    const jobs: Job[] = [];
    const warnings: string[] = [];
    let failure: string | undefined;
    for (const body of bodies) {
      try {
        const reply = await change<Job>("POST", path, body);
        jobs.push(reply.data);
        warnings.push(...reply.warnings);
      } catch (error) {
        failure ??= `“${body.prefix}”: ${(error as Error).message}`;
      }
    }
    if (failure && jobs.length === 0) throw new Error(failure);
    const continues = () => toast("The job continues. You can follow or stop it under Jobs.");
    closed.addEventListener("abort", continues);
    let objects = 0;
    try {
      for (const job of jobs) {
        const ended = await follow(job);
        objects += ended.objects;
        if (ended.state !== "completed") failure ??= reasonOf(ended) ?? "";
      }
    } finally {
      closed.removeEventListener("abort", continues);
    }
    if (failure !== undefined) throw new Error(`The job ${past} ${plural(objects, "object")}, but not all. ${failure}`.trim());
    return { objects, warnings };
  }

  const progress = shown && (
    <div role="status">
      <Progress job={shown} detailed />
      <p class="muted small">
        {reasonOf(shown)} <a href={href("jobs", shown.id)}>The job</a> continues if you close this dialog.
      </p>
    </div>
  );
  return { run, progress };
}
