// The quotas, with their use in this region.
import type { QuotaRow } from "@schema";
import { deleteName } from "@/actions/names";
import { lacks } from "@/api/session";
import { Facts, Header, Needs } from "@/components/layout";
import { Meter } from "@/components/values";
import { bytes, mebibytes, megahertz, number } from "@/lib/format";
import type { TableSpec } from "@/table/spec";
import { Table } from "@/table/table";
import { nameColumns } from "./names";

type Limit = QuotaRow["Limits"][number];

const FORMATS: Record<string, (amount: number) => string> = { MHz: megahertz, MiB: mebibytes, bytes };

function LimitMeter({ of, label = "" }: { of: Limit; label?: string }) {
  const format = FORMATS[of.Unit] ?? number;
  return <Meter value={of.Used} of={of.Limit}>{`${label} ${format(of.Used)} of ${format(of.Limit)}`}</Meter>;
}

function Fullest({ limits }: { limits: Limit[] }) {
  const share = (one: Limit) => one.Used / Math.max(one.Limit, 1);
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
    <Facts
      of={{
        Description: row.Description,
        Namespaces: row.Namespaces.join(", ") || "none",
        ...Object.fromEntries(row.Limits.map((one) => [one.Name, <LimitMeter key={one.Name} of={one} />])),
      }}
    />
  ),
  actions: (row) => [deleteName("quota", lacks("quota:write"), row.Name)],
  empty: "A quota limits what namespaces may use. drover quota init writes an example.",
};

export const QuotasPage = () => (
  <>
    <Header title="Quotas" />
    <Needs right="quota:read">
      <Table spec={quotaTable} />
    </Needs>
  </>
);
