// The quotas, with their use in this region and the jobs that use them or wait for them.
import type { QuotaRow } from "@schema";
import { deleteName } from "@/actions/names";
import { lacks } from "@/api/session";
import { Facts, Grid, Header, Needs } from "@/components/layout";
import { Meter } from "@/components/values";
import type { ListSection } from "@/frame/sections";
import { bytes, mebibytes, megahertz, number } from "@/lib/format";
import { jobLink } from "@/lib/links";
import { nameColumns } from "@/pages/names";
import type { TableSpec } from "@/table/spec";
import { Table } from "@/table/table";

type Limit = QuotaRow["Limits"][number];

const FORMATS: Record<string, (amount: number) => string> = { MHz: megahertz, MiB: mebibytes, bytes };

// The servers send -1 for a memory_max without a limit.
const amountText = (amount: number, unit: string) => (amount < 0 ? "unlimited" : (FORMATS[unit] ?? number)(amount));
const usedOf = (one: Limit) => (one.Used < 0 ? Number.MAX_SAFE_INTEGER : one.Used);

const LimitMeter = ({ of, label = "" }: { of: Limit; label?: string }) => (
  <Meter value={usedOf(of)} of={of.Limit}>
    {`${label} ${amountText(of.Used, of.Unit)} of ${amountText(of.Limit, of.Unit)}`}
  </Meter>
);

const JobList = ({ head, jobs }: { head: [string, string, string]; jobs: QuotaRow["Users"] }) =>
  jobs.length === 0 ? null : (
    <Grid
      head={[head[0], "Namespace", "Priority", head[1], head[2]]}
      rows={jobs.map((job) => [
        <a key={job.JobID} href={jobLink(job.Namespace, job.JobID)}>
          {job.JobID}
        </a>,
        job.Namespace,
        job.Priority,
        number(job.Allocations),
        job.Amounts.map((one) => `${one.Name} ${amountText(one.Amount, one.Unit)}`).join(", "),
      ])}
    />
  );

function Fullest({ limits }: { limits: Limit[] }) {
  const share = (one: Limit) => usedOf(one) / Math.max(one.Limit, 1);
  const [fullest] = [...limits].sort((a, b) => share(b) - share(a));
  return fullest ? <LimitMeter of={fullest} label={fullest.Name} /> : <span>no limit in this region</span>;
}

const quotaTable: TableSpec<"quotas"> = {
  view: "quotas",
  noun: "quotas",
  order: "Name",
  id: (row) => row.Name,
  columns: [...nameColumns, { title: "Fullest limit", width: 320, cell: (row) => <Fullest limits={row.Limits} /> }],
  detail: (row) => (
    <>
      <Facts
        of={{
          Description: row.Description,
          Namespaces: row.Namespaces.join(", ") || "none",
          ...Object.fromEntries(row.Limits.map((one) => [one.Name, <LimitMeter key={one.Name} of={one} />])),
        }}
      />
      <JobList head={["Used by", "Allocations", "Uses"]} jobs={row.Users} />
      <JobList head={["Waiting, in order", "Missing", "Needs next"]} jobs={row.Waiters} />
    </>
  ),
  actions: (row) => [deleteName("quota", lacks("quota:write"), row.Name)],
  empty: "A quota limits what namespaces may use. drover quota init writes an example.",
};

const QuotasPage = () => (
  <>
    <Header title="Quotas" />
    <Needs right="quota:read">
      <Table spec={quotaTable} />
    </Needs>
  </>
);

export default { title: "Quotas", path: "quotas", Page: QuotasPage } satisfies ListSection;
