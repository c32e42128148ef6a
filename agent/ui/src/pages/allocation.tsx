// The page of one allocation and its tasks.
import type { AllocationView, AllocRow } from "@schema";
import { useEffect } from "preact/hooks";
import { allocationActions, restartTasks, signalTask } from "@/actions/allocations";
import { ActionButton, ActionButtons } from "@/actions/buttons";
import { retry } from "@/actions/jobs";
import { route } from "@/api/http";
import { useSummary } from "@/api/views";
import { CauseCard } from "@/components/cause";
import { Checks } from "@/components/checks";
import { Facts, Header, Loaded, Needs, Panel, Tabs } from "@/components/layout";
import { Usage } from "@/components/usage";
import { Address, State, Time } from "@/components/values";
import { openInDock } from "@/dock/dock";
import { allocationShellTab, DockButton, filesTab } from "@/dock/tabs";
import { counted, shortId, withWholeSeconds } from "@/lib/format";
import { allocationLink, jobLink, nodeLink } from "@/lib/links";
import { link } from "@/lib/router";
import { LogPane } from "@/logs/pane";

function TaskPanel({ view, name }: { view: AllocationView; name: string }) {
  const task = view.Allocation.TaskStates?.[name];
  const spec = view.Group.Tasks?.find((one) => one.Name === name);
  const actions = task?.State === "running" ? [signalTask(view.Row, name), restartTasks(view.Row, name)] : [];
  return (
    <Panel title={`Task ${name}`} tools={<ActionButtons actions={actions} />}>
      <div class="subtitle">
        <State is={task?.Failed ? "failed" : (task?.State ?? "pending")} />
        <span>{spec?.Driver}</span>
        {spec?.Lifecycle && (
          <span>
            {spec.Lifecycle.Hook} {spec.Lifecycle.Sidecar && "sidecar"}
          </span>
        )}
        {task && task.Restarts > 0 && <span>{counted(task.Restarts, "restart")}</span>}
      </div>
      <ol class="timeline" tabIndex={0}>
        {task?.Events?.toReversed().map((event, i) => (
          <li key={i}>
            <Time at={event.Time} />
            <State is={event.FailsTask || event.DriverError || (event.ExitCode && !event.Signal) ? "failed" : ""}>
              {withWholeSeconds(event.DisplayMessage)}
            </State>
            <span class="muted">{event.Type}</span>
          </li>
        ))}
      </ol>
    </Panel>
  );
}

function About({ view: { Allocation: one } }: { view: AllocationView }) {
  const other = (id: string) => id && <a href={allocationLink(id)}>{shortId(id)}</a>;
  const healthy = one.DeploymentStatus?.Healthy;
  const facts = {
    ID: <code>{one.ID}</code>,
    Created: <Time at={one.CreateTime} />,
    Health: typeof healthy === "boolean" && <State is={healthy ? "healthy" : "unhealthy"} />,
    "Stopped because": one.DesiredDescription,
    Addresses: one.AllocatedResources?.Shared.Ports?.map((port) => (
      <div key={port.Label}>
        <Address host={port.HostIP} port={port.Value} /> <span class="muted">{port.Label}</span>
      </div>
    )),
    Replaces: other(one.PreviousAllocation),
    "Replaces once healthy": other(one.SurgeFor ?? ""),
    "Replaced by": other(one.NextAllocation),
    "Preempted by": other(one.PreemptedByAllocation),
    Evaluation: <a href={link("evaluations", { open: one.EvalID })}>{shortId(one.EvalID)}</a>,
  };
  return (
    <Panel title="About">
      <Facts of={facts} />
    </Panel>
  );
}

function Status({ view }: { view: AllocationView }) {
  const { Row: row, Allocation, Group } = view;
  const isRunning = row.State === "running";
  const hasChecks = [Group, ...(Group.Tasks ?? [])].some((one) =>
    one.Services?.some((service) => service.Provider === "nomad" && service.Checks),
  );
  function limitsOf(task: string) {
    const reserved = Allocation.AllocatedResources?.Tasks?.[task];
    return { cpu: reserved?.Cpu.CpuShares ?? 0, memory: reserved?.Memory.MemoryMB ?? 0 };
  }
  return (
    <>
      {row.Cause && (
        <CauseCard cause={row.Cause} logsOf={row.Namespace}>
          {row.State === "failed" && !Allocation.NextAllocation && (
            <ActionButton action={retry({ ID: row.JobID, Namespace: row.Namespace })} />
          )}
        </CauseCard>
      )}
      {isRunning && (
        <Panel title="Usage">
          <Usage path={route(`client/allocation/${row.ID}/usage`)} limitsOf={limitsOf} />
        </Panel>
      )}
      <div class="columns">
        <div class="stack">
          {row.Tasks.map((name) => (
            <TaskPanel key={name} view={view} name={name} />
          ))}
        </div>
        <div class="stack">
          {isRunning && hasChecks && (
            <Panel title="Health checks">
              <Checks allocation={row.ID} />
            </Panel>
          )}
          <About view={view} />
        </div>
      </div>
    </>
  );
}

const Subtitle = ({ row }: { row: AllocRow }) => (
  <>
    <State is={row.State} />
    <code>{shortId(row.ID)}</code>
    <a href={jobLink(row.Namespace, row.JobID)}>job {row.JobID}</a>
    <span>
      version {row.Version}
      {row.Canary && ", canary"}
    </span>
    <a href={nodeLink(row.NodeID)}>node {row.NodeName}</a>
  </>
);

/** `files` is a path that opens in the dock. */
export function AllocationPage({ id, tab, files }: { id: string; tab: string; files?: string }) {
  const state = useSummary("allocation", { id });
  const row = state.data?.Row;
  useEffect(() => {
    if (row && files) openInDock(filesTab(row, files));
  }, [row?.ID, files]);
  return (
    <>
      <Header title={row?.Name ?? shortId(id)} subtitle={row && <Subtitle row={row} />}>
        {row?.State === "running" && <DockButton label="Shell" tab={allocationShellTab(row)} />}
        {row && <DockButton label="Files" tab={filesTab(row)} />}
        {row && <ActionButtons actions={allocationActions(row)} />}
      </Header>
      {row && <Tabs tabs={["", "logs"]} current={tab} href={(one) => allocationLink(id, one)} />}
      <Loaded state={state}>
        {(view) =>
          tab ? (
            <Needs right="read-logs" namespace={view.Row.Namespace}>
              <LogPane name={shortId(id)} allocations={[view.Row]} />
            </Needs>
          ) : (
            <Status view={view} />
          )
        }
      </Loaded>
    </>
  );
}
