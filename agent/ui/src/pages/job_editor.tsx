// The editor, for a new job and for a stored one.
import type { JobView } from "@schema";
import { jobRoute, sourceOf } from "@/actions/jobs";
import { getText } from "@/api/http";
import { homeNamespace, lacks, namespaces } from "@/api/session";
import { useFetch } from "@/api/views";
import { ParamSelect } from "@/components/inputs";
import { Header, Loaded } from "@/components/layout";
import { Editor } from "@/editor/editor";
import { SAMPLES } from "@/editor/samples";
import { type Draft, draftOf } from "@/editor/submit";
import { param } from "@/lib/router";

export function RunJobPage() {
  const namespace = homeNamespace(namespaces().filter((name) => !lacks("plan-job", name)));
  const sample = Object.hasOwn(SAMPLES, param("sample")) ? param("sample") : "service";
  return (
    <>
      <Header
        title="Run a job"
        subtitle={`The job goes into the namespace ${namespace}, unless its file names another.`}
      >
        <ParamSelect
          name="sample"
          label="Sample"
          options={Object.keys(SAMPLES).map((name, i) => [i === 0 ? "" : name, `Sample: ${name} job`])}
        />
      </Header>
      <Editor
        key={`${namespace}/${sample}`}
        name={sample}
        namespace={namespace}
        original={{ source: SAMPLES[sample] ?? "", variables: "" }}
      />
    </>
  );
}

export function JobDefinition({ view }: { view: JobView }) {
  const job = view.Row;
  async function load(path: string): Promise<Draft> {
    const submission = view.HasSource || view.Job.Stop ? await sourceOf(job) : undefined;
    return submission?.Source ? draftOf(submission) : { source: await getText(path), variables: "" };
  }
  const state = useFetch(jobRoute(job, "", { pretty: true }), { load, revision: job.Version });
  return (
    <Loaded state={state}>
      {(original) => <Editor name={`${job.Namespace}/${job.ID}`} namespace={job.Namespace} original={original} />}
    </Loaded>
  );
}
