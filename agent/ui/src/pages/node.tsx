// The page of one node.
import type { NodeRow, NodeView } from "@schema";
import { ActionButton, ActionButtons } from "@/actions/buttons";
import { nodeActions, setMeta } from "@/actions/nodes";
import { route } from "@/api/http";
import { useSummary } from "@/api/views";
import { Facts, Grid, Header, Loaded, Needs, Panel, Tabs } from "@/components/layout";
import { Usage } from "@/components/usage";
import { State, Time } from "@/components/values";
import { WaitsPanel } from "@/components/waits";
import { AgentLog } from "@/dock/agent_log";
import { counted, mebibytes, megahertz, milliseconds, shortId } from "@/lib/format";
import { link } from "@/lib/router";
import { Table } from "@/table/table";
import { allocationTable } from "./allocations";

function Status({ view: { Node: node, Row: row, Waits } }: { view: NodeView }) {
  const { Allocations, CPU, CPUTotal, Memory, MemoryTotal } = row.Reserved;
  const deadline = node.DrainStrategy?.ForceDeadline ?? null;
  return (
    <>
      {row.State === "draining" && (
        <p class="notice">
          The node is draining, with {counted(Allocations, "allocation")} left.{" "}
          {milliseconds(deadline) > 0 && (
            <>
              Its deadline is <Time at={deadline} />.
            </>
          )}
        </p>
      )}
      <WaitsPanel waits={Waits} scope={{ namespace: "*", node: row.ID }} />
      {node.Status === "ready" ? (
        <Panel
          title="Usage"
          tools={
            Allocations > 0 && (
              <span class="muted">
                Allocations reserve {megahertz(CPU)} and {mebibytes(Memory)}.
              </span>
            )
          }
        >
          <Usage
            path={route("client/usage", { node_id: row.ID })}
            limitsOf={() => ({ cpu: CPUTotal, memory: MemoryTotal })}
          />
        </Panel>
      ) : (
        <p class="notice warn">
          The node's status changed to {node.Status} <Time at={node.StatusUpdatedAt * 1e9} />.{" "}
          {node.Events?.at(-1)?.Message}
        </p>
      )}
      <Table spec={allocationTable} scope={{ namespace: "*", node: row.ID }} />
    </>
  );
}

function Details({ view: { Node: node, Row: row } }: { view: NodeView }) {
  const drivers = Object.entries(node.Drivers).map(([name, one]) => {
    const health = one.Healthy ? "healthy" : "unhealthy";
    const state = (
      <>
        <State is={one.Detected ? health : "absent"} />
        {!one.Healthy && <p class="muted">{one.HealthDescription}</p>}
      </>
    );
    return [name, state];
  });
  return (
    <div class="columns">
      <div class="stack">
        <Panel title="Drivers">
          <Facts of={Object.fromEntries(drivers)} />
        </Panel>
        <Panel title="Events">
          <ol class="timeline" tabIndex={0}>
            {node.Events?.toReversed().map((event, i) => (
              <li key={i}>
                <Time at={event.Timestamp} />
                <span>{event.Message}</span>
                <span class="muted">{event.Subsystem}</span>
              </li>
            ))}
          </ol>
        </Panel>
        <Panel title="Metadata" tools={<ActionButton action={setMeta(row)} />}>
          <Facts of={node.Meta} />
        </Panel>
        {node.HostVolumes && (
          <Panel title="Host volumes">
            <Grid
              head={["Name", "Path", "Access"]}
              rows={Object.values(node.HostVolumes).map((one) => [
                one.Name,
                one.Path,
                one.ReadOnly ? "read" : "read and write",
              ])}
            />
          </Panel>
        )}
      </div>
      <Panel title="Attributes">
        <Facts of={{ ID: node.ID, Address: node.HTTPAddr, ...node.Attributes }} />
      </Panel>
    </div>
  );
}

const Subtitle = ({ row }: { row: NodeRow }) => (
  <>
    <State is={row.State} />
    <span>pool {row.NodePool}</span>
    <span>datacenter {row.Datacenter}</span>
    {row.NodeClass && <span>class {row.NodeClass}</span>}
    {row.Release && <span>release {row.Release}</span>}
  </>
);

export function NodePage({ id, tab }: { id: string; tab: string }) {
  const state = useSummary("node", { id });
  const row = state.data?.Row;
  function content(view: NodeView) {
    if (tab === "monitor")
      return (
        <Needs right="agent:read">
          <AgentLog agent={{ node_id: id }} />
        </Needs>
      );
    return tab === "details" ? <Details view={view} /> : <Status view={view} />;
  }
  return (
    <>
      <Header title={row?.Name ?? shortId(id)} subtitle={row && <Subtitle row={row} />}>
        {row && <ActionButtons actions={nodeActions(row)} />}
      </Header>
      {row && <Tabs tabs={["", "details", "monitor"]} current={tab} href={(one) => link(`clients/${id}/${one}`)} />}
      <Loaded state={state}>{content}</Loaded>
    </>
  );
}
