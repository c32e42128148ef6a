// The first tab of a job: its causes, groups, deployment and timeline.
import type { Cause, JobView, TimelineEvent } from "@schema";
import { ActionButton, ActionButtons } from "@/actions/buttons";
import { deploymentActions, isActive, promote } from "@/actions/deployments";
import { cancelRestart, retry, revert, scale } from "@/actions/jobs";
import { useWindow } from "@/api/views";
import { CauseCard } from "@/components/cause";
import { Facts, Grid, Panel } from "@/components/layout";
import { Address, Down, ExternalLink, Instances, State, Time } from "@/components/values";
import { WaitsPanel } from "@/components/waits";
import { DockButton, shellTab } from "@/dock/tabs";
import { counted, mebibytes, megahertz, number, shortId, sum, withWholeSeconds } from "@/lib/format";
import { allocationLink, jobLink } from "@/lib/links";
import { link } from "@/lib/router";
import { SteadyList } from "@/table/steady_list";
import { Table } from "@/table/table";
import { AllocationState } from "./allocations";
import { DeploymentProgress } from "./deployments";
import { jobTable } from "./jobs";

interface Props {
  view: JobView;
}

// The IDs of runs are long.
const runTable = {
  ...jobTable,
  noun: "runs",
  order: "-SubmitTime",
  columns: jobTable.columns.map((one) => (one.order === "ID" ? { ...one, width: 340 } : one)),
  empty: "This job has not run yet.",
};

function Remedies({ view, cause }: Props & { cause: Cause }) {
  const { Row: job, Deployment, StableVersion } = view;
  const { Kind, AllocationID, JobID = job.ID } = cause;
  if (JobID !== job.ID)
    return (
      <a class="button" href={jobLink(job.Namespace, JobID)}>
        Open the run
      </a>
    );
  const hasFailed = view.Groups.some((group) => group.Failed > 0);
  return (
    <>
      {AllocationID && (
        <a class="button" href={allocationLink(AllocationID, "logs")}>
          Full log
        </a>
      )}
      {AllocationID && (
        <a class="button" href={allocationLink(AllocationID)}>
          Allocation
        </a>
      )}
      {(Kind === "MISSING" || (Kind === "TASK_FAILED" && hasFailed)) && <ActionButton action={retry(job)} />}
      {cause === view.Causes[0] &&
        cause.Severity === "FAILING" &&
        StableVersion !== null &&
        StableVersion < job.Version && <ActionButton primary action={revert(job, StableVersion)} />}
      {Kind === "NOT_PLACED" && (
        <a class="button" href={link("topology", { color: "Memory" })}>
          Node map
        </a>
      )}
      {Kind === "PROMOTION" && Deployment && <ActionButton primary action={promote(Deployment)} />}
      {Kind === "RESTART" && <ActionButton action={cancelRestart(job)} />}
    </>
  );
}

function Groups({ view: { Row: job, Job, Groups: groups } }: Props) {
  const isBatch = job.Type.endsWith("batch");
  const head = ["Group", isBatch ? "Running" : "Serving", "Outage", "Running"];
  const rows = groups.map((group) => [
    <a key="name" href={jobLink(job.Namespace, job.ID, "allocations", { group: group.Name })}>
      {group.Name}
    </a>,
    <Instances key="instances" of={group} type={job.Type} />,
    group.DownSince && <Down key="down" since={group.DownSince} />,
    !isBatch && group.Running > group.Serving && group.Running,
    group.Pending,
    group.Failed && (
      <State key="failed" is="failed">
        {group.Failed}
      </State>
    ),
    group.Unknown,
    group.Complete,
    !Job.Stop && !job.Type.startsWith("sys") && <ActionButton key="scale" action={scale(job, group)} />,
  ]);
  return (
    <Panel title="Groups">
      <Grid head={[...head, "Pending", "Failed", "Unknown", "Complete", ""]} rows={rows} />
    </Panel>
  );
}

function Upstreams({ view: { Job } }: Props) {
  const rows = (Job.TaskGroups ?? []).flatMap((group) =>
    (group.Services ?? []).flatMap((service) =>
      (service.Connect?.SidecarService?.Proxy?.Upstreams ?? []).map((upstream) => [
        service.Name,
        [upstream.DestinationName, upstream.DestinationPeer || upstream.Datacenter].filter(Boolean).join(" in "),
        upstream.LocalBindSocketPath || `${upstream.LocalBindAddress || "127.0.0.1"}:${upstream.LocalBindPort}`,
      ]),
    ),
  );
  if (rows.length === 0) return null;
  return (
    <Panel title="Upstreams">
      <Grid head={["Service", "Upstream", "Local address"]} rows={rows} />
    </Panel>
  );
}

function Rollout({ view: { Deployment: deployment, Row: job } }: Props) {
  if (!deployment || !isActive(deployment)) return null;
  const healthy = sum(Object.values(deployment.TaskGroups).map((group) => group.HealthyAllocs));
  return (
    <Panel
      title="Deployment"
      tools={<ActionButtons actions={deploymentActions(deployment).filter((one) => one.label !== "Promote")} />}
    >
      {job.Outdated > 0 && (
        <div class="sides">
          <div>
            <p class="figure">{number(job.Outdated)}</p>on earlier versions
          </div>
          <div>
            <p class="figure">{number(healthy)}</p>healthy on version {deployment.JobVersion}
          </div>
        </div>
      )}
      <DeploymentProgress deployment={deployment} />
    </Panel>
  );
}

function RecentAllocations({ view: { Row: job } }: Props) {
  const { data } = useWindow("allocations", { namespace: job.Namespace, job: job.ID, limit: 5 });
  if (!data?.Total) return null;
  return (
    <Panel
      title="Newest allocations"
      tools={
        data.Total > data.Rows.length && (
          <a href={jobLink(job.Namespace, job.ID, "allocations")}>All {number(data.Total)}</a>
        )
      }
    >
      <SteadyList rows={data.Rows.map((row) => ({ key: row.ID, row }))}>
        {(row) => (
          <>
            <a href={allocationLink(row.ID)} data-row>
              <code>{shortId(row.ID)}</code>
            </a>
            <span class="grow">
              <AllocationState row={row} />
            </span>
            <span class="muted">
              v{row.Version} on {row.NodeName}
            </span>
          </>
        )}
      </SteadyList>
    </Panel>
  );
}

function About({ view: { Row: job, Job, Addresses } }: Props) {
  const actions = (Job.TaskGroups ?? []).flatMap((group) =>
    (group.Tasks ?? []).flatMap((task) =>
      (task.Actions ?? []).map((one) => ({ group: group.Name ?? "", task: task.Name ?? "", action: one.Name ?? "" })),
    ),
  );
  const facts = {
    Links: Job.UI?.Links?.map((one, i) => (
      <div key={i}>
        <ExternalLink url={one.Url}>{one.Label || one.Url}</ExternalLink>
      </div>
    )),
    Addresses:
      Addresses.length > 0 &&
      Addresses.map((one, i) => (
        <div key={i}>
          <Address host={one.Address} port={one.Port} /> <span class="muted">{one.Label}</span>
        </div>
      )),
    Actions: actions.length > 0 && (
      <div class="buttons">
        {actions.map((one, i) => (
          <DockButton
            key={i}
            label={one.action}
            tab={shellTab({ ...one, namespace: job.Namespace, job: job.ID, waits: true })}
          />
        ))}
      </div>
    ),
    Name: job.Name !== job.ID && job.Name,
    Schedule: Job.Periodic && (
      <code>
        {Job.Periodic.Specs?.join(", ") ?? Job.Periodic.Spec} {Job.Periodic.TimeZone}
      </code>
    ),
    "Node pool": job.NodePool,
    Datacenters: Job.Datacenters?.join(", ").replace(/^\*$/, "all"),
    Priority: Job.Priority,
    Metadata: Job.Meta && <Facts of={Job.Meta} />,
  };
  return (
    <Panel title="About">
      {Job.UI?.Description && <p class="prose">{Job.UI.Description}</p>}
      <Facts of={facts} />
    </Panel>
  );
}

function Tasks({ view: { Job } }: Props) {
  const rows = (Job.TaskGroups ?? []).flatMap((group) =>
    (group.Tasks ?? []).map(({ Name, Driver, Resources: asked }) => [
      `${group.Name}.${Name}`,
      Driver,
      asked && (asked.Cores ? counted(asked.Cores, "core") : megahertz(asked.CPU ?? 0)),
      asked && mebibytes(asked.MemoryMB ?? 0),
    ]),
  );
  return (
    <Panel title="Tasks">
      <Grid head={["Task", "Driver", "CPU", "Memory"]} rows={rows} />
    </Panel>
  );
}

function Timeline({ view: { Row: job, Timeline: events } }: Props) {
  const linkOf = ({ Source, ID }: TimelineEvent) =>
    Source === "task" ? allocationLink(ID) : jobLink(job.Namespace, job.ID, `${Source}s`, { open: ID });
  return (
    <Panel title="Timeline">
      <ol class="timeline">
        {events.map((event, i) => (
          <li key={i}>
            <Time at={event.Time} />
            <State is={event.IsFailure ? "failed" : ""}>
              {event.Source === "version" ? <b>{event.Text}</b> : withWholeSeconds(event.Text)}
            </State>
            <a href={linkOf(event)}>
              {event.Source === "task" ? `${event.Subject} ${shortId(event.ID)}` : event.Source}
            </a>
          </li>
        ))}
      </ol>
    </Panel>
  );
}

export function JobStatus({ view }: Props) {
  const job = view.Row;
  // The panels show ordinary progress.
  const causes = view.Causes.filter((cause, i) => i === 0 || cause.Severity !== "UPDATING" || cause.Kind === "RESTART");
  const waits = view.Waits?.filter((wait) => !causes.some((cause) => cause.Wait?.ID === wait.ID));
  return (
    <>
      {causes.map((cause, i) => (
        <CauseCard key={i} cause={cause} logsOf={i === 0 ? job.Namespace : undefined}>
          <Remedies view={view} cause={cause} />
        </CauseCard>
      ))}
      <WaitsPanel waits={waits} scope={{ namespace: job.Namespace, job: job.ID }} />
      {job.IsParent ? (
        <>
          <div class="columns">
            <About view={view} />
            <Tasks view={view} />
          </div>
          <Table spec={runTable} scope={{ namespace: job.Namespace, job: job.ID }} />
        </>
      ) : (
        <div class="columns">
          <div class="stack">
            <Groups view={view} />
            <Upstreams view={view} />
            <Rollout view={view} />
            <About view={view} />
            <Tasks view={view} />
          </div>
          <div class="stack">
            <RecentAllocations view={view} />
            <Timeline view={view} />
          </div>
        </div>
      )}
    </>
  );
}
