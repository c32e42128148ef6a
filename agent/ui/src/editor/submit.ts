// Plans a job file, and runs exactly what was planned.
import type { Evaluation, Job, JobDiff, JobSubmission, PlanAnnotations } from "@schema";
import { jobRoute } from "@/actions/jobs";
import { put, request, route, withMembers } from "@/api/http";
import { regions } from "@/api/regions";
import { selectedRegion } from "@/api/settings";
import { param } from "@/lib/router";

export interface Draft {
  source: string;
  variables: string;
}

export interface Plan extends Pick<Evaluation, "FailedTGAllocs"> {
  Diff: JobDiff;
  Annotations: PlanAnnotations;
  JobModifyIndex: number;
  Warnings: string;
  NextPeriodicLaunch: string;
}

export interface Planned {
  draft: Draft;
  job: { ID: string; Namespace: string };
  /** Where the job will run. The plan covers the first of them. */
  regions: string[];
  /** The text of a JSON object with the member "Job". */
  body: string;
  plan: Plan;
}

const isJson = (draft: Draft) => draft.source.trimStart().startsWith("{");

/** Values that were given with -var become assignments, and override those of variable files. */
export function draftOf({ Source, Variables, VariableFlags }: JobSubmission): Draft {
  const flags = new Map(Object.entries(VariableFlags ?? {}));
  const literal = (value: string) =>
    /^[[{]/.test(value) ? value : JSON.stringify(value).replace(/([$%])\{/g, "$1$1{");
  const kept = Variables.split("\n").filter((line) => !flags.has(line.match(/^([\w-]+)\s*=/)?.[1] ?? ""));
  return {
    source: Source,
    variables: [...kept, ...[...flags].map(([name, value]) => `${name} = ${literal(value)}`)].join("\n").trim(),
  };
}

async function parse(draft: Draft, namespace: string): Promise<string> {
  if (isJson(draft)) {
    if (draft.variables.trim()) throw new Error("A JSON job has no variables. Clear them, or write the job in HCL.");
    return "Job" in JSON.parse(draft.source) ? draft.source : `{"Job":${draft.source}}`;
  }
  const body = JSON.stringify({ JobHCL: draft.source, Variables: draft.variables && `${draft.variables}\n` });
  return `{"Job":${await (await request(route("jobs/parse", { namespace }), { method: "POST", body })).text()}}`;
}

function regionsOf({ Region, Multiregion }: Job): string[] {
  const asked = param("region") || (Region !== "global" && Region) || selectedRegion();
  const listed = (regions().length > 1 && Multiregion?.Regions?.map((one) => one.Name)) || [asked];
  return listed.includes(asked) ? [...new Set([asked, ...listed])] : listed;
}

/** `namespace` applies if the file names none. */
export async function planJob(draft: Draft, namespace: string): Promise<Planned> {
  const body = await parse(draft, namespace);
  const parsed: Job | null = JSON.parse(body).Job;
  if (!parsed?.ID) throw new Error('The job has no "ID".');
  const job = { ID: parsed.ID, Namespace: parsed.Namespace || namespace };
  const plan = await put<Plan>(jobRoute(job, "/plan"), withMembers(body, { Diff: true }));
  return { draft, job, regions: regionsOf(parsed), body, plan };
}

export async function runJob({ draft, job, body, plan }: Planned): Promise<void> {
  const Submission = { Source: draft.source, Variables: draft.variables, Format: isJson(draft) ? "json" : "hcl2" };
  await put(
    jobRoute(job),
    withMembers(body, { Submission, EnforceIndex: true, JobModifyIndex: plan.JobModifyIndex }),
  ).catch((error: Error) => {
    throw /enforcing job modify index/i.test(error.message)
      ? new Error("Somebody has changed the job since this plan. Plan again to see the new difference.")
      : error;
  });
}
