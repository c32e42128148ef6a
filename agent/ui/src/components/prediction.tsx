// Shows what the simulator predicts for a change.
import type { ComponentChildren } from "preact";
import { type PredictedCase, type PredictedJob, usePrediction } from "@/api/predictions";
import { capitalized, duration } from "@/lib/format";
import { jobLink } from "@/lib/links";
import type { Params } from "@/lib/router";
import { Facts, Grid } from "./layout";
import { State } from "./values";

const STATES = { survives: "success", "cannot-tell": "unknown", fails: "failed" };
const JOBS_MAX = 50;

export const Verdict = ({ of }: { of: PredictedCase }) => (
  <State is={STATES[of.verdict]}>{of.verdict.replace("-", " ")}</State>
);

function outageOf(job: PredictedJob) {
  const caused = job.outage_seconds > 0 && duration(Math.ceil(job.outage_seconds) * 1000);
  if (!job.down_since) return job.down ? "permanent" : caused;
  return [caused, `already down for ${duration(job.down_before_seconds * 1000)}`].filter(Boolean).join(", and ");
}

const cellsOf = (job: PredictedJob) => [
  <a href={jobLink(job.namespace, job.id)}>{job.id}</a>,
  String(job.before),
  String(job.lowest),
  [...new Set(job.running_range)].join(" to "),
  outageOf(job),
  job.reason,
];

export function CaseDetails({ of }: { of: PredictedCase }) {
  function lines(all: string[]) {
    const rest = all.filter((line) => !of.result.endsWith(line));
    return rest.length > 0 && rest.map((line) => <div key={line}>{line}</div>);
  }
  return (
    <>
      {of.jobs.length > 0 && (
        <Grid
          head={["Job", "Before", "Lowest", "After", "Outage", "Reason"]}
          rows={of.jobs.slice(0, JOBS_MAX).map(cellsOf)}
        />
      )}
      {of.jobs.length > JOBS_MAX && <p class="muted">{of.jobs.length - JOBS_MAX} more jobs are not listed.</p>}
      <Facts
        of={{
          Waits: lines(of.waits.map((wait) => `${capitalized(wait.text)} (${duration(wait.seconds * 1000)}).`)),
          "Lost data": lines(of.lost_data),
          "Other failures": lines(of.failures),
          Unknown: lines(of.unknown),
          Assumptions: lines(of.assumptions),
        }}
      />
    </>
  );
}

interface Props {
  question: Params;
  revision?: number;
  children(cases: PredictedCase[]): ComponentChildren;
}

export function Predicted({ question, revision, children }: Props) {
  const { State: state, Progress, Report, error } = usePrediction(question, revision);
  if (Report) return children(Report.cases);
  if (error)
    return (
      <p class="notice" role="status">
        There is no prediction. {capitalized(error)}
      </p>
    );
  return (
    <p class="muted" aria-busy="true">
      {state === "queued" ? "Waiting for another prediction…" : `Simulating… ${Progress ?? ""}`}
    </p>
  );
}
