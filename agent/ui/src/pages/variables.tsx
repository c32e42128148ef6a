// The list of variables. It never loads their values.
import { Header } from "@/components/layout";
import { Time } from "@/components/values";
import { variableLink } from "@/lib/links";
import { link } from "@/lib/router";
import { namespaceColumn, type TableSpec } from "@/table/spec";
import { Table } from "@/table/table";

export const variableTable: TableSpec<"variables"> = {
  view: "variables",
  noun: "variables",
  order: "Path",
  id: (row) => row.Path,
  href: (row) => variableLink(row.Namespace, row.Path),
  columns: [
    { title: "Path", order: "Path", cell: (row) => row.Path },
    { ...namespaceColumn, phone: "beside" },
    { title: "Changed", order: "ModifyTime", width: 116, phone: "below", cell: (row) => <Time at={row.ModifyTime} /> },
  ],
  empty: "There are no variables to list. They hold encrypted settings, and a job's tasks may read nomad/jobs/JOB.",
};

export const VariablesPage = () => (
  <>
    <Header title="Variables">
      <a class="button" href={link("variables/new")}>
        New variable
      </a>
    </Header>
    <Table spec={variableTable} />
  </>
);
