// The page of one job, with its tabs.
import type { JobView } from "@schema";
import { ActionButtons } from "@/actions/buttons";
import { jobActions, launchActions } from "@/actions/jobs";
import { regions } from "@/api/regions";
import { useSummary, useWindow } from "@/api/views";
import { ParamSelect } from "@/components/inputs";
import { Header, Loaded, Needs, Tabs } from "@/components/layout";
import { State } from "@/components/values";
import { jobLink } from "@/lib/links";
import { param } from "@/lib/router";
import { LogPane } from "@/logs/pane";
import { Table } from "@/table/table";
import { allocationTable } from "./allocations";
import { deploymentTable } from "./deployments";
import { evaluationTable } from "./evaluations";
import { JobDefinition } from "./job_editor";
import { JobRegions } from "./job_regions";
import { JobStatus } from "./job_status";
import { JobVersionList } from "./job_versions";
import { JobDown, JobShellButton, JobState } from "./jobs";
import { serviceTable } from "./services";
import { variableTable } from "./variables";

const PARENT_TABS = ["", "definition", "versions", "variables"];
const TABS = [
  "",
  "allocations",
  "logs",
  "definition",
  "versions",
  "deployments",
  "evaluations",
  "services",
  "variables",
];

const tabsOf = (view: JobView) => [
  ...(view.Row.IsParent ? PARENT_TABS : TABS),
  ...(regions().length > 1 ? ["regions"] : []),
];

function JobLogs({ view: { Row: job, Groups } }: { view: JobView }) {
  const showsEnded = param("ended") || job.State === "stopped" || job.Type.endsWith("batch");
  const state = useWindow("allocations", {
    namespace: job.Namespace,
    job: job.ID,
    group: param("group"),
    state: !showsEnded && "running,pending,stopping,failed",
    limit: 60,
  });
  return (
    <Loaded state={state}>
      {({ Rows }) => (
        <LogPane key={state.path} name={job.ID} allocations={Rows}>
          {Groups.length > 1 && (
            <ParamSelect
              name="group"
              label="Group"
              options={[["", "All groups"], ...Groups.map((one) => [one.Name])]}
            />
          )}
          <ParamSelect
            name="ended"
            label="Allocations"
            options={[
              ["", "Current allocations"],
              ["true", "Also replaced ones"],
            ]}
          />
        </LogPane>
      )}
    </Loaded>
  );
}

function TabContent({ view, tab }: { view: JobView; tab: string }) {
  const scope = { namespace: view.Row.Namespace, job: view.Row.ID };
  switch (tab) {
    case "":
    case "dispatch":
      return <JobStatus view={view} />;
    case "logs":
      return (
        <Needs right="read-logs" namespace={scope.namespace}>
          <JobLogs view={view} />
        </Needs>
      );
    case "definition":
      return <JobDefinition view={view} />;
    case "regions":
      return <JobRegions view={view} />;
    case "versions":
      return <JobVersionList view={view} />;
    case "deployments":
      return <Table spec={deploymentTable} scope={scope} />;
    case "evaluations":
      return <Table spec={evaluationTable} scope={scope} />;
    case "services":
      return <Table spec={serviceTable} scope={scope} />;
    case "variables":
      return <Table spec={variableTable} scope={scope} />;
    default:
      // In Nomad's addresses, any other word is the name of a group.
      return (
        <Table
          spec={allocationTable}
          scope={{ ...scope, group: ["allocations", "clients"].includes(tab) ? param("group") : tab }}
        />
      );
  }
}

const Subtitle = ({ view: { Row: job, Job } }: { view: JobView }) => (
  <>
    <JobDown job={job} />
    {job.Cause || job.DownSince ? <State is={job.State} /> : <JobState job={job} />}
    {!job.Type.endsWith("batch") && job.Desired > 0 && job.Serving !== undefined && (
      <span>
        {job.Serving} of {job.Desired} serving
      </span>
    )}
    <span>{job.Type}</span>
    <span>version {job.Version}</span>
    <span>namespace {job.Namespace}</span>
    {Job.ParentID && <a href={jobLink(job.Namespace, Job.ParentID)}>a run of {Job.ParentID}</a>}
  </>
);

export function JobPage({ id, namespace, tab }: { id: string; namespace: string; tab: string }) {
  const state = useSummary("job", { namespace, id });
  const view = state.data;
  return (
    <>
      <Header title={id} subtitle={view && <Subtitle view={view} />}>
        {view && (
          <>
            <JobShellButton job={view.Row} />
            <a class="button" data-action={`Edit ${id}`} href={jobLink(namespace, id, "definition")}>
              Edit
            </a>
            <ActionButtons actions={[...launchActions(view), ...jobActions(view.Row)]} />
          </>
        )}
      </Header>
      {view && <Tabs tabs={tabsOf(view)} current={tab} href={(one) => jobLink(namespace, id, one)} />}
      <Loaded state={state}>{(loaded) => <TabContent key={tab} view={loaded} tab={tab} />}</Loaded>
    </>
  );
}
