// The actions on nodes.
import type { NodeRow } from "@schema";
import { put, route } from "@/api/http";
import { lacks } from "@/api/session";
import { useWindow } from "@/api/views";
import { Grid, Loaded } from "@/components/layout";
import { CaseDetails, Predicted, Verdict } from "@/components/prediction";
import { counted, shortId } from "@/lib/format";
import { type Action, drover } from "./action";

const DEADLINES = [
  ["60", "1 hour"],
  ["10", "10 minutes"],
  ["1440", "1 day"],
  ["0", "None"],
  ["-1", "Stop everything now"],
];

const about = (node: NodeRow, label: string) => ({ label, subject: node.Name, missing: lacks("node:write") });

function DrainPreview({ node, keepsSystem }: { node: NodeRow; keepsSystem: boolean }) {
  const state = useWindow("allocations", {
    namespace: "*",
    node: node.ID,
    state: "running,pending",
    order: "Name",
    limit: 200,
  });
  function fateOf(type: string) {
    if (type.startsWith("sys")) return keepsSystem ? "stays" : "stops last";
    return type === "batch" ? "may finish until the deadline" : "moves to another node, if one has room";
  }
  return (
    <Loaded state={state}>
      {({ Rows, Total }) => (
        <>
          {Total > 0 && (
            <Grid head={["Allocation", "What happens"]} rows={Rows.map((row) => [row.Name, fateOf(row.JobType)])} />
          )}
          {Total > Rows.length && <p class="muted">{Total - Rows.length} more are not listed.</p>}
          {lacks("management") && <p class="muted">Allocations that this token may not read are drained too.</p>}
        </>
      )}
    </Loaded>
  );
}

function DrainPrediction({ node, minutes, keepsSystem }: { node: NodeRow; minutes: number; keepsSystem: boolean }) {
  if (lacks("management")) return <p class="muted">A prediction of the result needs a management token.</p>;
  const deadline = minutes < 0 ? "force" : minutes === 0 ? "none" : `${minutes}m`;
  return (
    <Predicted question={{ drain: node.ID, "drain-deadline": deadline, "ignore-system": String(keepsSystem) }}>
      {([one]) =>
        one && (
          <>
            <p role="status">
              Prediction: <Verdict of={one} />
              <br />
              {one.result}
            </p>
            <CaseDetails of={one} />
          </>
        )
      }
    </Predicted>
  );
}

const drain = (node: NodeRow): Action => ({
  ...about(node, "Drain"),
  isDangerous: true,
  fields: [
    { name: "minutes", label: "Deadline", options: DEADLINES },
    { name: "system", label: "Leave system jobs running", type: "checkbox" },
  ],
  reach: () => `drains ${counted(node.Reserved.Allocations, "allocation")}`,
  preview: (values) => (
    <>
      <DrainPrediction node={node} minutes={Number(values("minutes"))} keepsSystem={values("system") !== ""} />
      <DrainPreview node={node} keepsSystem={values("system") !== ""} />
    </>
  ),
  command(values) {
    const minutes = Number(values("minutes"));
    const deadline = { deadline: minutes > 0 && `${minutes}m`, "no-deadline": minutes === 0, force: minutes < 0 };
    return drover(
      "node drain",
      { enable: true, ...deadline, "ignore-system": values("system") !== "" },
      shortId(node.ID),
    );
  },
  run: (values) =>
    put(route(`node/${node.ID}/drain`), {
      DrainSpec: { Deadline: Number(values("minutes")) * 60e9, IgnoreSystemJobs: values("system") !== "" },
    }),
});

const endDrain = (node: NodeRow): Action => ({
  ...about(node, "End drain"),
  reach: () => `keeps ${counted(node.Reserved.Allocations, "allocation")} here, and allows new ones`,
  command: () => drover("node drain", { disable: true }, shortId(node.ID)),
  run: () => put(route(`node/${node.ID}/drain`), { DrainSpec: null, MarkEligible: true }),
});

const setEligibility = (node: NodeRow, enable: boolean): Action => ({
  ...about(node, enable ? "Make eligible" : "Make ineligible"),
  reach: () => (enable ? "allows new allocations on the node" : "keeps new allocations off the node, and stops none"),
  command: () => drover("node eligibility", { enable, disable: !enable }, shortId(node.ID)),
  run: () => put(route(`node/${node.ID}/eligibility`), { Eligibility: enable ? "eligible" : "ineligible" }),
});

const purge = (node: NodeRow): Action => ({
  ...about(node, "Purge"),
  isDangerous: true,
  reach: () => "removes the node from the cluster's state",
  command: () => drover("operator api", { X: "PUT" }, `/v1/node/${node.ID}/purge`),
  run: () => put(route(`node/${node.ID}/purge`)),
});

export const setMeta = (node: NodeRow): Action => ({
  ...about(node, "Set"),
  subject: `metadata of ${node.Name}`,
  fields: [
    { name: "key", label: "Key", required: true },
    { name: "value", label: "Value (empty removes it)" },
  ],
  reach: (values) => `${values("value") ? "sets" : "removes"} 1 key, which constraints may use`,
  command: (values) =>
    values("value")
      ? drover("node meta apply", { "node-id": shortId(node.ID) }, `${values("key")}=${values("value")}`)
      : drover("node meta apply", { "node-id": shortId(node.ID), unset: values("key") }),
  run: (values) =>
    put(route("client/metadata", { node_id: node.ID }), { Meta: { [values("key")]: values("value") || null } }),
});

export function nodeActions(node: NodeRow): Action[] {
  if (node.State === "down") return [purge(node)];
  return node.State === "draining"
    ? [endDrain(node)]
    : [setEligibility(node, node.State === "ineligible"), drain(node)];
}
