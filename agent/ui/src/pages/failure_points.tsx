// What the loss of each node, datacenter or server would do.
import { useState } from "preact/hooks";
import type { PredictedCase } from "@/api/predictions";
import { Grid, Header, Needs, Panel, Tabs } from "@/components/layout";
import { CaseDetails, Predicted, Verdict } from "@/components/prediction";
import { capitalized, counted } from "@/lib/format";
import { link } from "@/lib/router";

const DETAILS_MAX = 20;

const hasEffect = (one: PredictedCase) =>
  one.verdict !== "survives" || one.lost_data.length > 0 || one.jobs.some((job) => job.outage_seconds > 0);

function Cases({ cases, kind }: { cases: PredictedCase[]; kind: string }) {
  const shown = cases.filter(hasEffect).slice(0, DETAILS_MAX);
  const others = cases.filter((one) => !shown.includes(one));
  return (
    <>
      {shown.length === 0 && <p class="notice">No {kind} is a single point of failure.</p>}
      {shown.map((one, i) => (
        <Panel key={i} title={`If ${one.change}`} tools={<Verdict of={one} />}>
          <p>{one.result}</p>
          <CaseDetails of={one} />
        </Panel>
      ))}
      {others.length > 0 && (
        <Panel title={counted(others.length, shown.length > 0 ? `other ${kind}` : kind)}>
          <Grid
            head={["Case", "Verdict", "Result"]}
            rows={others.map((one) => [capitalized(one.change), <Verdict of={one} />, one.result])}
          />
        </Panel>
      )}
    </>
  );
}

export function FailurePointsPage({ tab }: { tab: string }) {
  const [revision, setRevision] = useState(0);
  const kind = tab.slice(0, -1);
  return (
    <>
      <Header title="Single points of failure" subtitle={`The simulator loses each ${kind} in a copy of the cluster.`}>
        <button type="button" onClick={() => setRevision(revision + 1)}>
          Simulate again
        </button>
      </Header>
      <Tabs tabs={["nodes", "datacenters", "servers"]} current={tab} href={(one) => link(`failure-points/${one}`)} />
      <Needs right="management">
        <Predicted question={{ survive: kind }} revision={revision}>
          {(cases) => <Cases cases={cases} kind={kind} />}
        </Predicted>
      </Needs>
    </>
  );
}
