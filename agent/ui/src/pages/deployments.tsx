// The list of deployments.
import type { Deployment } from "@schema";
import { deploymentActions } from "@/actions/deployments";
import { useWindow } from "@/api/views";
import { Sentence } from "@/components/cause";
import { Facts, Grid, Header, Needs } from "@/components/layout";
import { Meter, State, Time } from "@/components/values";
import { milliseconds, shortId, sum } from "@/lib/format";
import { jobLink } from "@/lib/links";
import { selectedNamespace } from "@/lib/router";
import { namespaceColumn, type TableSpec } from "@/table/spec";
import { Table } from "@/table/table";

export function DeploymentProgress({ deployment }: { deployment: Deployment }) {
  const rows = Object.entries(deployment.TaskGroups).map(([name, group]) => {
    const goal = group.DesiredCanaries > 0 && !group.Promoted ? group.DesiredCanaries : group.DesiredTotal;
    const hasDeadline =
      deployment.Status === "running" && group.HealthyAllocs < goal && milliseconds(group.RequireProgressBy) > 0;
    return [
      name,
      <Meter key="healthy" value={group.HealthyAllocs} of={group.DesiredTotal}>
        {group.HealthyAllocs} of {group.DesiredTotal}
      </Meter>,
      group.UnhealthyAllocs && (
        <State key="unhealthy" is="unhealthy">
          {group.UnhealthyAllocs}
        </State>
      ),
      group.DesiredCanaries &&
        (group.Promoted ? "promoted" : `${group.PlacedCanaries?.length ?? 0} of ${group.DesiredCanaries}`),
      hasDeadline && <Time key="deadline" at={group.RequireProgressBy} />,
    ];
  });
  return <Grid head={["Group", "Healthy", "Unhealthy", "Canaries", "Deadline"]} rows={rows} />;
}

function healthOf(deployment: Deployment) {
  const groups = Object.values(deployment.TaskGroups);
  const healthy = sum(groups.map((group) => group.HealthyAllocs));
  const desired = sum(groups.map((group) => group.DesiredTotal));
  return (
    <Meter value={healthy} of={desired}>
      {healthy} of {desired}
    </Meter>
  );
}

const stateOf = (row: Deployment) => (
  <State is={row.Status === "running" ? "updating" : row.Status}>
    {row.StatusDescription.replace(/^Deployment (is running but |is )?/, "") || row.Status}
  </State>
);

function JobCause({ deployment }: { deployment: Deployment }) {
  const job = useWindow("jobs", { namespace: deployment.Namespace, id: deployment.JobID }).data?.Rows[0];
  return job?.Version === deployment.JobVersion && job.Cause && <Sentence cause={job.Cause} />;
}

export const deploymentTable: TableSpec<"deployments"> = {
  view: "deployments",
  noun: "deployments",
  order: "-CreateTime",
  id: (row) => row.ID,
  columns: [
    {
      title: "Deployment",
      order: "JobID",
      cell: (row) => (
        <>
          <code class="muted">{shortId(row.ID)}</code> {row.JobID} v{row.JobVersion}
        </>
      ),
    },
    { title: "State", order: "State", phone: "below", cell: stateOf },
    { title: "Healthy", width: 136, phone: "beside", cell: healthOf },
    namespaceColumn,
    { title: "Started", order: "CreateTime", width: 116, cell: (row) => <Time at={row.CreateTime} /> },
  ],
  detail: (row) => (
    <>
      <JobCause deployment={row} />
      <Facts
        of={{
          State: stateOf(row),
          Job: <a href={jobLink(row.Namespace, row.JobID)}>{row.JobID}</a>,
          Started: <Time at={row.CreateTime} />,
          ID: <code>{row.ID}</code>,
        }}
      />
      <DeploymentProgress deployment={row} />
    </>
  ),
  actions: deploymentActions,
  empty: "There are no deployments. A deployment rolls out one version of a service or system job.",
};

export const DeploymentsPage = () => (
  <>
    <Header title="Deployments" />
    <Needs right="read-job" namespace={selectedNamespace()}>
      <Table spec={deploymentTable} />
    </Needs>
  </>
);
