import { ListChecks, Play } from "lucide-preact";
import { may } from "../../api/caller";
import { get, v1 } from "../../api/rest";
import type { Job, Schema } from "../../api/types";
import { href, useSearch, type Route } from "../../app/router";
import { dateTime, sentence } from "../../lib/format";
import { useQuery } from "../../lib/query";
import { Button } from "../../ui/Button";
import { openDialog } from "../../ui/Dialog";
import { SearchBox } from "../../ui/Field";
import { Card, PageHeader } from "../../ui/Layout";
import { Empty, Loaded } from "../../ui/States";
import { Table } from "../../ui/Table";
import { JobDetail } from "./JobDetail";
import { isFinished, jobName, JobState, Progress, reasonOf, stateName } from "./Progress";
import { StartJob } from "./StartJob";

export const Jobs = ({ route }: { route: Route }) => (route.name ? <JobDetail id={route.name} /> : <JobList />);

function JobList() {
  const query = useQuery("jobs", (signal) => get<Schema["Xactions"]>(v1`/xactions`, signal), 2000);
  const detected = useQuery(
    "detected",
    (signal) => get<Schema["Xactions"]>(v1`/xactions`, signal, { state: "pending", candidates: true }),
    10_000,
  );
  const [filter, setFilter] = useSearch();
  const candidates = detected.data?.candidates ?? [];
  const matches = (job: Job) =>
    [job.id, jobName(job), job.bucket, job.state, stateName(job)].join(" ").toLowerCase().includes(filter.trim().toLowerCase());
  return (
    <>
      <PageHeader title="Jobs" about="Long-running work. It continues when you close the console.">
        <SearchBox label="Filter jobs" value={filter} onInput={setFilter} />
        {may("ManageJobs") && (
          <Button kind="primary" icon={Play} onClick={() => openDialog(<StartJob />)}>
            Start a job
          </Button>
        )}
      </PageHeader>
      <Loaded query={query}>
        {({ xactions }) => {
          const jobs = xactions.filter(matches).reverse();
          return (
            <>
              <JobTable
                title="In progress"
                jobs={jobs.filter((job) => !isFinished(job))}
                none={filter ? "No running job matches" : "No job is running"}
              />
              {candidates.length > 0 && (
                <Card title="Detected work" about="The cluster starts these jobs by itself, the most urgent first.">
                  {candidates.slice(0, 10).map((work, i) => (
                    <p key={i}>
                      <span class="strong">{work.kind}</span> {work.bucket ?? work.target}{" "}
                      <span class="muted">{sentence(work.reason)}</span>
                    </p>
                  ))}
                </Card>
              )}
              <JobTable
                title="Finished"
                jobs={jobs.filter(isFinished)}
                none={filter ? "No finished job matches" : "No job has finished yet"}
              />
            </>
          );
        }}
      </Loaded>
    </>
  );
}

const JobTable = ({ title, jobs, none }: { title: string; jobs: Job[]; none: string }) => (
  <Card title={title}>
    {jobs.length === 0 ? (
      <Empty icon={ListChecks} title={none} />
    ) : (
      <Table
        label={title}
        rows={jobs}
        id={(job) => job.id}
        columns={[
          {
            title: "Job",
            kind: "main",
            cell: (job) => (
              <>
                <a class="item" href={href("jobs", job.id)}>
                  {jobName(job)} <span class="muted">{job.bucket ?? job.id}</span>
                </a>
                {reasonOf(job) && <p class={`small ${job.state === "failed" ? "bad toned" : "muted"}`}>{reasonOf(job)}</p>}
              </>
            ),
          },
          { title: "Progress", optional: true, cell: (job) => <Progress job={job} /> },
          { title: "Created", optional: true, cell: (job) => <span class="muted">{dateTime(job.created)}</span> },
          { title: "State", cell: (job) => <JobState job={job} /> },
        ]}
      />
    )}
  </Card>
);
