// The first page: what needs attention, what is changing, and how much room is left.
import type { Cause, Overview } from "@schema";
import { lacks, namespaces } from "@/api/session";
import { useSummary } from "@/api/views";
import { reachOf, Sentence } from "@/components/cause";
import { Grid, Header, Loaded, Needs, Panel } from "@/components/layout";
import { Instances, Meter, STATE_ORDER, State, Time } from "@/components/values";
import { counted, mebibytes, megahertz, number, sum } from "@/lib/format";
import { jobLink, nodeLink } from "@/lib/links";
import { link, selectedNamespace } from "@/lib/router";
import { SteadyList } from "@/table/steady_list";
import { FirstJob, JobDown, JobState, RunButton } from "./jobs";
import { ServerSummary } from "./servers";

const NEXT_STEPS: Partial<Record<Cause["Kind"], string>> = {
  TASK_FAILED: "See the error",
  NOT_PLACED: "See why",
  PROMOTION: "Review",
};

function ProblemLine({ cause }: { cause: Cause }) {
  const { Namespace = "", JobID, Jobs = 1 } = cause;
  const details = [JobID && namespaces().length > 1 && `namespace ${Namespace}`, reachOf(cause)].filter(Boolean);
  return (
    <>
      <b class="subject">
        {JobID ?? "Nodes"}
        {Jobs > 1 && (
          <a href={link("jobs", { state: cause.Severity.toLowerCase() })}>and {counted(Jobs - 1, "other job")}</a>
        )}
      </b>
      <div class="grow">
        <Sentence cause={cause} />
        <div class="muted">{details.join(" · ")}</div>
      </div>
      <a class="button" data-row href={JobID ? jobLink(Namespace, JobID) : link("clients")}>
        {NEXT_STEPS[cause.Kind] ?? "Inspect"}
      </a>
    </>
  );
}

function Attention({ overview: { Problems, ProblemCount, Jobs, DownCount } }: { overview: Overview }) {
  if (ProblemCount === 0 && Object.keys(Jobs).length === 0)
    return (
      <div class="panel empty">
        <FirstJob />
      </div>
    );
  if (ProblemCount === 0 && DownCount > 0) return null;
  if (ProblemCount === 0)
    return (
      <div class="panel">
        <State is="healthy">No job{!lacks("node:read") && " or node"} needs attention.</State>
      </div>
    );
  const rows = Problems.map((row) => ({ key: [row.Namespace, row.JobID, row.Text].join(), row }));
  return (
    <Panel title="Needs attention">
      <SteadyList rows={rows}>{(cause) => <ProblemLine cause={cause} />}</SteadyList>
      {ProblemCount > Problems.length && (
        <a href={link("jobs")}>See {counted(ProblemCount - Problems.length, "more problem")} in the list of jobs</a>
      )}
    </Panel>
  );
}

function DownJobs({ overview: { Down = [], DownCount } }: { overview: Overview }) {
  if (Down.length === 0) return null;
  return (
    <Panel title="Down">
      <SteadyList rows={Down.map((row) => ({ key: `${row.Namespace}/${row.ID}`, row }))}>
        {(job) => (
          <>
            <a class="subject" data-row href={jobLink(job.Namespace, job.ID)}>
              {job.ID}
            </a>
            <div class="grow">
              <JobDown job={job} />
              <div class="muted">
                {[namespaces().length > 1 && `namespace ${job.Namespace}`, job.Cause?.Text].filter(Boolean).join(" · ")}
              </div>
            </div>
            <Instances of={job} type={job.Type} />
          </>
        )}
      </SteadyList>
      {DownCount > Down.length && (
        <a href={link("jobs", { order: "Serving" })}>
          See {counted(DownCount - Down.length, "more job")} in the list of jobs
        </a>
      )}
    </Panel>
  );
}

const Serving = ({ overview }: { overview: Overview }) => (
  <Panel title="Serving">
    <p class="figure">
      {number(overview.Serving)} of {number(overview.Desired)}
    </p>
    <div class="counts">
      <span class="muted">instances of service and system jobs</span>
      {overview.Serving < overview.Desired && <a href={link("waits")}>See what waits</a>}
    </div>
  </Panel>
);

function StateCounts({ counts, path }: { counts: Record<string, number>; path: string }) {
  const states = [...new Set([...STATE_ORDER, ...Object.keys(counts)])].filter((state) => counts[state]);
  return (
    <>
      <p class="figure">{number(sum(Object.values(counts)))}</p>
      <div class="counts">
        {states.map((state) => (
          <a key={state} href={link(path, { state })}>
            <State is={state}>
              {number(counts[state] ?? 0)} {state}
            </State>
          </a>
        ))}
      </div>
    </>
  );
}

const InProgress = ({ overview }: { overview: Overview }) => (
  <Panel title="In progress">
    <ul class="lines">
      {overview.Updates.map((job) => (
        <li key={`${job.Namespace}/${job.ID}`}>
          <a class="subject" href={jobLink(job.Namespace, job.ID)}>
            {job.ID}
          </a>
          <span class="grow">
            <JobState job={job} />
          </span>
        </li>
      ))}
      {overview.Drains.map((node) => (
        <li key={node.ID}>
          <a class="subject" href={nodeLink(node.ID)}>
            {node.Name}
          </a>
          <span class="grow">
            <State is="draining">is draining, with {counted(node.Reserved.Allocations, "allocation")} left</State>
          </span>
        </li>
      ))}
    </ul>
  </Panel>
);

const Capacity = ({ overview }: { overview: Overview }) => (
  <Panel title="Reserved capacity">
    <Needs right="node:read">
      {overview.Pools.length === 0 && <p class="muted">No node is up.</p>}
      {overview.Pools.map(({ Name, Nodes, Reserved }) => (
        <div key={Name} class="capacity">
          <span class="line">
            <a href={link("clients", { search: Name })}>{Name}</a>
            <span class="muted">{counted(Nodes, "node")}</span>
          </span>
          <span class="muted">CPU</span>
          <Meter value={Reserved.CPU} of={Reserved.CPUTotal}>
            {megahertz(Reserved.CPU)} of {megahertz(Reserved.CPUTotal)}
          </Meter>
          <span class="muted">Memory</span>
          <Meter value={Reserved.Memory} of={Reserved.MemoryTotal}>
            {mebibytes(Reserved.Memory)} of {mebibytes(Reserved.MemoryTotal)}
          </Meter>
        </div>
      ))}
      {lacks("management") && <p class="muted">Only allocations that this token may read are counted.</p>}
    </Needs>
  </Panel>
);

const Changes = ({ overview }: { overview: Overview }) => (
  <Panel title="Recent changes">
    <Grid
      head={["Job", "Change", "When"]}
      rows={overview.Changes.map((one) => [
        <a key="job" href={jobLink(one.Namespace, one.Subject, "versions")}>
          {one.Subject}
        </a>,
        one.Text,
        <Time key="time" at={one.Time} />,
      ])}
    />
  </Panel>
);

export function OverviewPage() {
  const state = useSummary("overview", { namespace: selectedNamespace() });
  return (
    <>
      <Header title="Overview">
        <RunButton />
      </Header>
      <Loaded state={state}>
        {(overview) => (
          <>
            <Needs right="list-jobs" namespace={selectedNamespace()}>
              <Needs right="read-job" namespace={selectedNamespace()}>
                <DownJobs overview={overview} />
                <Attention overview={overview} />
              </Needs>
            </Needs>
            {overview.Updates.length + overview.Drains.length > 0 && <InProgress overview={overview} />}
            <div class="columns narrow">
              <Panel title="Jobs">
                <StateCounts counts={overview.Jobs} path="jobs" />
              </Panel>
              {overview.Desired > 0 && <Serving overview={overview} />}
              <Panel title="Nodes">
                <Needs right="node:read">
                  <StateCounts counts={overview.Nodes} path="clients" />
                </Needs>
              </Panel>
              <Panel title="Servers">
                <Needs right="operator:read">
                  <ServerSummary />
                </Needs>
              </Panel>
            </div>
            <div class="columns">
              <Capacity overview={overview} />
              {overview.Changes.length > 0 && <Changes overview={overview} />}
            </div>
          </>
        )}
      </Loaded>
    </>
  );
}
