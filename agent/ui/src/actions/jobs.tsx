// The actions on jobs. They act on the stored job, and never parse its file again.
import type { GroupStatus, Job, JobDiff, JobRow, JobSubmission, JobView } from "@schema";
import { asApiError, get, getText, put, remove, route, withMembers } from "@/api/http";
import { lacks } from "@/api/session";
import { useFetch } from "@/api/views";
import { Diff } from "@/components/diff";
import { Loaded } from "@/components/layout";
import { toBase64 } from "@/lib/bytes";
import { counted, shellWord } from "@/lib/format";
import { jobLink } from "@/lib/links";
import { address, link, navigate, type Params } from "@/lib/router";
import { type Action, drover, type Field, type Values } from "./action";

export interface JobVersions {
  Versions: Job[];
  Diffs: JobDiff[] | null;
}

type JobName = Pick<JobRow, "ID" | "Namespace">;

export const jobRoute = (job: JobName, rest = "", params: Params = {}): string =>
  route(`job/${encodeURIComponent(job.ID)}${rest}`, { namespace: job.Namespace, ...params });

const restartRoute = (job: JobRow) => route(`jobs/restart/${encodeURIComponent(job.ID)}`, { namespace: job.Namespace });

/** A job that was submitted through the API, or reverted automatically, may have no file. */
export function sourceOf(job: JobRow): Promise<JobSubmission | undefined> {
  return get<JobSubmission>(jobRoute(job, "/submission", { version: job.Version })).catch((error) => {
    if (asApiError(error).status !== 404) throw error;
    return undefined;
  });
}

const about = (job: JobName, label: string, right: string) => ({
  label,
  subject: job.ID,
  missing: lacks(right, job.Namespace),
});

const commandFor = (job: JobName, verb: string, flags: Params = {}, ...rest: string[]) =>
  drover(`job ${verb}`, { namespace: job.Namespace, ...flags }, job.ID, ...rest);

const stop = (job: JobRow): Action => ({
  ...about(job, "Stop", "deregister-job"),
  isDangerous: true,
  reach: () =>
    job.IsParent
      ? "stops further runs, and lets current ones finish"
      : `stops ${counted(job.Running, "running allocation")}`,
  command: () => commandFor(job, "stop"),
  run: () => remove(jobRoute(job)),
});

export const stopEverywhere = (job: JobRow, regions: string[]): Action => ({
  ...about(job, "Stop in all regions", "deregister-job"),
  isDangerous: true,
  reach: () => `stops the job in ${regions.join(", ")}`,
  command: () => commandFor(job, "stop", { global: true }),
  run: () => remove(jobRoute(job, "", { global: true })),
});

function OtherRegions({ job }: { job: JobRow }) {
  const listed = useFetch<Job>(jobRoute(job)).data?.Multiregion?.Regions?.map((one) => one.Name) ?? [];
  return listed.length > 1 ? <p class="notice">This applies to all regions of the job: {listed.join(", ")}.</p> : null;
}

const start = (job: JobRow): Action => ({
  ...about(job, "Start", "register-job"),
  reach: () => "runs the stored job again, with its file and variables",
  preview: () => <OtherRegions job={job} />,
  command: () => commandFor(job, "start"),
  async run() {
    const [stored, Submission] = await Promise.all([getText(jobRoute(job)), sourceOf(job)]);
    const { JobModifyIndex }: Job = JSON.parse(stored);
    await put(
      jobRoute(job),
      withMembers(`{"Job":${withMembers(stored, { Stop: false })}}`, {
        Submission,
        EnforceIndex: true,
        JobModifyIndex,
      }),
    );
  },
});

const purge = (job: JobRow): Action => ({
  ...about(job, "Purge", "purge-job"),
  isDangerous: true,
  reach: () => "deletes the job and all its versions permanently",
  command: () => commandFor(job, "stop", { purge: true }),
  async run() {
    await remove(jobRoute(job, "", { purge: true }));
    if (address.value.path.startsWith(`jobs/${job.ID}@`)) navigate(link("jobs"));
  },
});

const restart = (job: JobRow): Action => ({
  ...about(job, "Restart", "alloc-lifecycle"),
  reach: () => `restarts ${counted(job.Running, "allocation")}`,
  preview: () => (
    <p class="muted">
      The servers restart max_parallel allocations at a time, and wait until these are healthy. You can close this tab.
    </p>
  ),
  command: () => commandFor(job, "restart", { rolling: true }),
  run: () => put(restartRoute(job)),
});

export const cancelRestart = (job: JobRow): Action => ({
  ...about(job, "End restart", "alloc-lifecycle"),
  reach: () => "leaves the remaining allocations as they are",
  command: () => commandFor(job, "restart", { cancel: true }),
  run: () => remove(restartRoute(job)),
});

export const retry = (job: JobName): Action => ({
  ...about(job, "Retry now", "evaluate-job"),
  reach: () => "replaces the job's failed and missing allocations at once",
  command: () => commandFor(job, "eval", { "force-reschedule": true }),
  run: () => put(jobRoute(job, "/evaluate"), { JobID: job.ID, EvalOptions: { ForceReschedule: true } }),
});

export const scale = (job: JobRow, group: GroupStatus): Action => ({
  ...about(job, "Scale", "scale-job"),
  subject: group.Name,
  fields: [{ name: "count", label: "Count", type: "number", value: String(group.Desired), required: true }],
  reach(values) {
    const added = Number(values("count")) - group.Desired;
    return added === 0
      ? "changes nothing"
      : `${added > 0 ? "adds" : "stops"} ${counted(Math.abs(added), "allocation")}`;
  },
  command: (values) => commandFor(job, "scale", {}, group.Name, values("count")),
  run: (values) => put(jobRoute(job, "/scale"), { Count: Number(values("count")), Target: { Group: group.Name } }),
});

function RevertDiff({ job, version }: { job: JobRow; version: number }) {
  const state = useFetch<JobVersions>(jobRoute(job, "/versions", { diffs: true, diff_version: job.Version }));
  const diff = state.data?.Diffs?.[state.data.Versions.findIndex((one) => one.Version === version)];
  return <Loaded state={state}>{() => diff && <Diff diff={diff} />}</Loaded>;
}

export const revert = (job: JobRow, version: number): Action => ({
  ...about(job, "Revert", "revert-job"),
  subject: `${job.ID} to version ${version}`,
  reach: () => `deploys a copy of version ${version} over ${counted(job.Desired, "allocation")}`,
  preview: () => (
    <>
      <OtherRegions job={job} />
      <RevertDiff job={job} version={version} />
    </>
  ),
  command: () => commandFor(job, "revert", {}, String(version)),
  async run() {
    await put(jobRoute(job, "/revert"), { JobID: job.ID, JobVersion: version, EnforcePriorVersion: job.Version });
    navigate(jobLink(job.Namespace, job.ID));
  },
});

export function toggleTag(job: JobRow, { Version, VersionTag }: Job): Action {
  const tagRoute = (name: string) => jobRoute(job, `/versions/${encodeURIComponent(name)}/tag`);
  if (VersionTag) {
    return {
      ...about(job, "Untag", "tag-job-version"),
      reach: () => `lets garbage collection remove version ${Version}`,
      command: () => commandFor(job, "tag unset", { name: VersionTag.Name }),
      run: () => remove(tagRoute(VersionTag.Name)),
    };
  }
  return {
    ...about(job, "Tag", "tag-job-version"),
    fields: [{ name: "name", label: "Name", required: true }],
    reach: () => `keeps version ${Version} until its tag is removed`,
    command: (values) => commandFor(job, "tag apply", { name: values("name"), version: Version }),
    run: (values) => put(tagRoute(values("name")), { Version }),
  };
}

function dispatch({ Row: job, Job: { ParameterizedJob: rules } }: JobView): Action {
  const keys = [...(rules?.MetaRequired ?? []), ...(rules?.MetaOptional ?? [])];
  const fields: Field[] = keys.map((key) => ({
    name: `meta.${key}`,
    label: key,
    required: rules?.MetaRequired?.includes(key),
  }));
  if (rules?.Payload !== "forbidden")
    fields.push({ name: "payload", label: "Payload", type: "textarea", required: rules?.Payload === "required" });
  const meta = (values: Values) => keys.map((key) => [key, values(`meta.${key}`)]).filter(([, value]) => value);
  return {
    ...about(job, "Dispatch", "dispatch-job"),
    fields,
    reach: () => "starts one run of the job",
    command(values) {
      const verb = ["dispatch", ...meta(values).map((pair) => `-meta=${shellWord(pair.join("="))}`)].join(" ");
      return commandFor(job, verb) + (values("payload") && " payload.txt");
    },
    run: (values) =>
      put(jobRoute(job, "/dispatch"), {
        JobID: job.ID,
        Meta: Object.fromEntries(meta(values)),
        Payload: toBase64(values("payload")),
      }),
  };
}

const launch = (job: JobRow): Action => ({
  ...about(job, "Run now", "force-periodic-job"),
  reach: () => "starts one run outside the schedule",
  command: () => commandFor(job, "periodic force"),
  run: () => put(jobRoute(job, "/periodic/force")),
});

export function launchActions(view: JobView): Action[] {
  if (!view.Row.IsParent || view.Job.Stop) return [];
  return [view.Job.ParameterizedJob && !view.Job.Dispatched ? dispatch(view) : launch(view.Row)];
}

export function jobActions(job: JobRow): Action[] {
  if (job.State === "stopped") return [start(job), purge(job)];
  if (job.State === "complete") return [purge(job)];
  return job.Running > 0 && !job.Type.endsWith("batch") ? [restart(job), stop(job)] : [stop(job)];
}
