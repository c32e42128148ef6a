// The list of jobs. Each job's state is a sentence.
import type { JobRow } from "@schema";
import { jobActions } from "@/actions/jobs";
import { lacks } from "@/api/session";
import { Sentence } from "@/components/cause";
import { Header, Needs } from "@/components/layout";
import { Down, Instances, State, Time } from "@/components/values";
import { DockButton, shellTab } from "@/dock/tabs";
import { counted, number } from "@/lib/format";
import { jobLink } from "@/lib/links";
import { link, selectedNamespace } from "@/lib/router";
import { namespaceColumn, type TableSpec } from "@/table/spec";
import { Table } from "@/table/table";

export const JobDown = ({ job }: { job: JobRow }) => <Down since={job.DownSince} isPartial={job.Serving > 0} />;

export function JobState({ job }: { job: JobRow }) {
  if (job.DownSince)
    return (
      <>
        <JobDown job={job} /> {job.Cause && <Sentence cause={job.Cause} />}
      </>
    );
  if (job.Cause) return <Sentence cause={job.Cause} />;
  return (
    <State is={job.State}>
      {job.State}
      {job.LastRun > 0 && (
        <>
          , last run <Time at={job.LastRun} />
        </>
      )}
      {job.NextRun > 0 && (
        <>
          , next run <Time at={job.NextRun} />
        </>
      )}
    </State>
  );
}

export const RunButton = () =>
  !lacks("plan-job", "*") && (
    <a class="button" href={link("jobs/run")}>
      Run a job
    </a>
  );

export const FirstJob = () => (
  <>
    <h2>There are no jobs yet</h2>
    <Needs right="register-job" namespace={selectedNamespace()}>
      <p>A job says what should run. The sample is a small service that needs only a shell.</p>
      <a class="button primary" href={link("jobs/run")}>
        Run the sample job
      </a>
    </Needs>
  </>
);

export const JobShellButton = ({ job }: { job: JobRow }) =>
  job.Running > 0 &&
  !job.IsParent && <DockButton label="Shell" tab={shellTab({ namespace: job.Namespace, job: job.ID })} />;

function runningOf(job: JobRow) {
  if (job.IsParent)
    return job.Children > 0 && <a href={jobLink(job.Namespace, job.ID)}>{counted(job.Children, "run")}</a>;
  return job.Desired > 0 && job.State !== "complete" && <Instances of={job} type={job.Type} />;
}

export const jobTable: TableSpec<"jobs"> = {
  view: "jobs",
  noun: "jobs",
  order: "State",
  id: (job) => job.ID,
  href: (job) => jobLink(job.Namespace, job.ID),
  columns: [
    { title: "Job", order: "ID", width: 190, cell: (job) => <span title={job.Name}>{job.ID}</span> },
    { title: "State", order: "State", phone: "below", cell: (job) => <JobState job={job} /> },
    { title: "Serving", order: "Serving", width: 136, phone: "beside", cell: runningOf },
    namespaceColumn,
    {
      title: "Version",
      order: "Version",
      width: 100,
      cell: (job) => (
        <>
          v{job.Version} {job.Outdated > 0 && <span class="muted">· {number(job.Outdated)} old</span>}
        </>
      ),
    },
    { title: "Type", order: "Type", width: 80, cell: (job) => job.Type },
    { title: "Changed", order: "SubmitTime", width: 116, cell: (job) => <Time at={job.SubmitTime} /> },
  ],
  shortcuts: (job) =>
    !job.IsParent && (
      <>
        <a class="button" data-key="l" href={jobLink(job.Namespace, job.ID, "logs")}>
          Logs
        </a>
        <JobShellButton job={job} />
      </>
    ),
  actions: jobActions,
  empty: <FirstJob />,
};

export const JobsPage = () => (
  <>
    <Header title="Jobs">
      <RunButton />
    </Header>
    <Needs right="list-jobs" namespace={selectedNamespace()}>
      <Table spec={jobTable} />
    </Needs>
  </>
);
